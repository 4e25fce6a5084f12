"""The seccomp filter that blocks dangerous system calls in every sandbox.

A student's Python code needs none of these calls. They allocate memory that is charged to no process (System V shared
memory, message queues, keys, memory files and shared anonymous mappings), inspect other processes, create namespaces
and mounts, or have a history of kernel vulnerabilities (BPF, io_uring and userfaultfd). A blocked call fails with an
error, and the program continues.
"""

import platform

from autograder.inside import bpf
from autograder.inside.bpf import Calls

NEW_NAMESPACES = 0x7E020000  # CLONE_NEW*: user, pid, net, ipc, uts, mount, cgroup
SHARED_ANONYMOUS = 0x21  # MAP_SHARED | MAP_ANONYMOUS
X32 = 0x40000000  # The x32 ABI offers the same calls under different numbers, so it must be blocked too.

# The numbers come from the kernel's system call tables.
FORBIDDEN: Calls = {
    "shmget": (29, 194), "shmat": (30, 196), "shmctl": (31, 195), "shmdt": (67, 197),
    "semget": (64, 190), "semop": (65, 193), "semctl": (66, 191), "semtimedop": (220, 192),
    "msgget": (68, 186), "msgsnd": (69, 189), "msgrcv": (70, 188), "msgctl": (71, 187),
    "mq_open": (240, 180), "mq_unlink": (241, 181),
    "add_key": (248, 217), "request_key": (249, 218), "keyctl": (250, 219),
    "ptrace": (101, 117), "process_vm_readv": (310, 270), "process_vm_writev": (311, 271), "kcmp": (312, 272),
    "unshare": (272, 97), "setns": (308, 268), "mount": (165, 40), "umount2": (166, 39), "pivot_root": (155, 41),
    "chroot": (161, 51), "open_tree": (428, 428), "move_mount": (429, 429), "fsopen": (430, 430),
    "fsmount": (432, 432), "mount_setattr": (442, 442), "swapon": (167, 224), "acct": (163, 89),
    "bpf": (321, 280), "perf_event_open": (298, 241), "userfaultfd": (323, 282), "kexec_load": (246, 104),
    "init_module": (175, 105), "finit_module": (313, 273), "delete_module": (176, 106), "quotactl": (179, 60),
    "open_by_handle_at": (304, 265), "name_to_handle_at": (303, 264), "fanotify_init": (300, 262),
    "memfd_create": (319, 279), "memfd_secret": (447, 447), "personality": (135, 92), "syslog": (103, 116),
}  # fmt: skip
MISSING: Calls = {  # These fail with ENOSYS, so that libraries fall back to older calls.
    "clone3": (435, 435), "io_uring_setup": (425, 425), "io_uring_enter": (426, 426), "io_uring_register": (427, 427),
}  # fmt: skip
CLONE: Calls = {"clone": (56, 220)}
MMAP: Calls = {"mmap": (9, 222)}


def program(machine: str = "") -> bytes:
    """Return the filter for this architecture, or b"" if there is none."""
    if not bpf.is_known(machine := machine or platform.machine()):
        return b""
    is_native = (bpf.EQUAL, 1, 0, bpf.ARCHITECTURES[machine])  # Other architectures number their calls differently.
    shared = ((bpf.AND, 0, 0, SHARED_ANONYMOUS), (bpf.EQUAL, 0, 1, SHARED_ANONYMOUS))
    return bpf.assemble(
        *(bpf.LOAD_ARCHITECTURE, is_native, bpf.KILL),
        *(bpf.LOAD_CALL, (bpf.AT_LEAST, 0, 1, X32), bpf.ABSENT),
        *bpf.on(FORBIDDEN, machine, bpf.REFUSE),
        *bpf.on(MISSING, machine, bpf.ABSENT),
        *bpf.on(CLONE, machine, bpf.argument(0), (bpf.ANY_BIT, 0, 1, NEW_NAMESPACES), bpf.REFUSE, bpf.ALLOW),
        *bpf.on(MMAP, machine, bpf.argument(3), *shared, bpf.REFUSE, bpf.ALLOW),
        bpf.ALLOW,
    )
