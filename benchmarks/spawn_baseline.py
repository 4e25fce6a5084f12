"""Print the seconds that multiprocess takes to spawn N processes: `python -m benchmarks.spawn_baseline N`."""

import sys
from time import perf_counter

import multiprocess


def main(count: int) -> None:
    context = multiprocess.get_context("spawn")
    begin = perf_counter()
    pipes = [context.Pipe() for _ in range(count)]
    # On Python 3.15, multiprocess cannot pickle a function of the main module.
    # See https://github.com/uqfoundation/dill/issues/753.
    processes = [context.Process(target=child_end.send, args=(None,)) for _, child_end in pipes]
    for process in processes:
        process.start()
    for parent_end, _ in pipes:
        parent_end.recv()
    print(perf_counter() - begin)
    for process in processes:
        process.join()


if __name__ == "__main__":
    main(int(sys.argv[1]))
