"""Keeps Gyre's code and the program from disturbing each other.

They share one interpreter, and so its modules, descriptors, signals and variables.
"""
