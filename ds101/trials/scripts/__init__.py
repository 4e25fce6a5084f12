"""The recorded steps of an adversary's trial, with which it can be repeated without the adversary.

- script.py                `Script`, the steps and their stored form
- script_player.py         performing those steps in a simulation
- undelivered_messages.py  the messages that wait for a step of a walk
"""
