"""The rule by which an animation recognizes a special role, such as the leader, from a node's attributes.

An attribute gives its node a role in any of three ways: it holds the node's own name, it is a state that names a
well-known role, or it is a flag for such a role.

>>> role_of("n2", "leader", "'n2'"), role_of("n2", "role", "<Role.PRIMARY: 1>"), role_of("n2", "is_leader", "True")
('leader', 'primary', 'leader')
>>> role_of("n2", "leader", "'n3'"), role_of("n2", "role", "'follower'"), role_of("n2", "voted_for", "'n2'")
('', '', '')
"""

import re

ROLES = "leader|leading|primary|master|coordinator|sequencer|head|tail|owner|holder|elected"
STATE_NAME = re.compile(r"(\w+_)?(role|state|status|mode|phase)")
STATE_VALUE = re.compile(rf"(?:'|<?[\w.]+\.)({ROLES})(?:'|:.*>)?")  # A string or a member of an enumeration.
FLAG = re.compile(rf"(?:is_|am_|i_am_)?({ROLES})|((?:has|holds)_(?:token|lock|lease))")
# These attributes often hold the node's own name without making it special.
IDENTITY = re.compile(r"id|name|me|node|node_(id|name)|origin|sender|source|(my|own|last)_\w+|vote\w*|\w+_(for|by|to)")


def role_of(node: str, attribute: str, value: str) -> str:
    """Return the role that an attribute gives a node, or an empty string. `value` is the attribute's `repr`."""
    attribute = attribute.lower().strip("_")
    if value == repr(node):
        named = not IDENTITY.fullmatch(attribute)
        return re.sub(r"^current_|_(id|name)$", "", attribute).replace("_", " ") if named else ""
    if STATE_NAME.fullmatch(attribute) and (state := STATE_VALUE.fullmatch(value.lower())):
        return state[1]
    if value == "True" and (flag := FLAG.fullmatch(attribute)):
        return flag[1] or flag[2].replace("_", " ")
    return ""
