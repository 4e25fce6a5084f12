"""Find handlers and overrides that are missing, hidden, misspelled or wrongly indented."""

import ast
from collections.abc import Collection, Iterator
from dataclasses import fields
from difflib import SequenceMatcher
from types import FunctionType
from typing import Any

from ds101.introspection.bytecode import stored_attributes
from ds101.introspection.source_location import definition_of
from ds101.model.messages import Timer
from ds101.model.node import handler_for
from ds101.model.node_validation import RESERVED_NAMES
from ds101.world.effects import advice_on_unhandled
from ds101.world.mistakes.finding import Finding, Symptom
from ds101.world.mistakes.source import Function, Source, is_students

SIMILAR = 0.75  # From this similarity on, a name counts as a misspelling. Swapping two of four letters gives it.
TIMER_ARITY, MESSAGE_ARITY = 2, 3  # A handler takes (self, timer) or (self, message, sender).
EVENT_PARAMETERS = ("", "message", "msg", "m", "request", "req", "reply", "timer", "timeout", "event")
START_SYNONYMS = ("init", "setup", "initialize", "begin", "run")


def misplaced_methods(source: Source) -> Iterator[Finding]:
    """Find methods that are indented too little or too much, so that they are not part of their class."""
    for cls in source.classes:
        file, line, _ = definition_of(cls) or ("", 0, "")
        module = source.module(file)
        names = _free_names(module)
        for function, where in _functions_around(module, line):
            is_method = [argument.arg for argument in function.args.args[:1]] == ["self"]
            if is_method and function.name not in names:  # One that is used by its bare name is meant as a function.
                is_needed = function.decorator_list or function.name in source.used_names or hasattr(cls, function.name)
                verb = "Unindent" if function.col_offset else "Indent"
                yield Finding(
                    Symptom.ANY if is_needed and function.name not in vars(cls) else Symptom.NONE,
                    f"{function.name} is {where}, so it is not a method of {cls.__name__}.",
                    (file, function.lineno, function.name),
                    f"{verb} it, with its body and any @on line, until it is one level inside `class {cls.__name__}`.",
                    next(_declared_events(function), ""),
                )


def _free_names(tree: ast.AST) -> set[str]:
    """Return the names that can refer to a function. In `def vote(self, vote, sender)`, the parameter does not."""
    if isinstance(tree, ast.Name):
        return {tree.id}
    names = {name for child in ast.iter_child_nodes(tree) for name in _free_names(child)}
    if not isinstance(tree, ast.FunctionDef):
        return names
    for node in ast.walk(tree):
        match node:
            case ast.arg(name) | ast.Name(name, ast.Store()):
                names.discard(name)
    return names


def _nested_functions(tree: ast.AST) -> Iterator[ast.FunctionDef]:
    for child in ast.iter_child_nodes(tree):
        if isinstance(child, ast.FunctionDef):
            yield child
        elif not isinstance(child, ast.ClassDef):
            yield from _nested_functions(child)


def _declared_events(function: ast.FunctionDef) -> Iterator[str]:
    """Yield the names in a function's `@on`."""
    for decorator in function.decorator_list:
        match decorator:
            case ast.Call(ast.Name("on"), events):
                yield from (event.id for event in events if isinstance(event, ast.Name))


def _functions_around(module: ast.Module, line: int) -> Iterator[tuple[ast.FunctionDef, str]]:
    """Yield the functions that follow the class at this line, and those that are nested in its methods."""
    is_after = False
    for statement in module.body:
        if isinstance(statement, ast.ClassDef):
            is_after = statement.lineno <= line <= (statement.end_lineno or 0)
            if not is_after:
                continue
            for method in statement.body:
                if isinstance(method, ast.FunctionDef):
                    yield from ((inner, f"indented inside {method.name}") for inner in _nested_functions(method))
        elif is_after and isinstance(statement, ast.FunctionDef):
            yield statement, "outside the class"


def misspelled_overrides(source: Source) -> Iterator[Finding]:
    """Find methods that nothing calls, and whose names resemble that of an inherited method."""
    for method in _unused_methods(source):
        assert method.owner is not None
        inherited = _overridable(method.owner, method.value.__code__.co_argcount)
        scores = {name: _similarity(method.name, name) for name in inherited}
        meant = max(scores, key=scores.__getitem__, default="")
        # An unused `stats` that computes a value is no misspelling of `start`.
        if meant and scores[meant] >= SIMILAR and not (meant == "start" and _returns_value(method)):
            yield Finding(
                Symptom.ANY,
                f"{method.owner.__name__}.{method.name} is never called, because it does not override {meant}.",
                method.at(method.tree),
                f"Rename it to {meant}.",
            )


def _overridable(cls: type, arity: int) -> Iterator[str]:
    """Yield the inherited methods with this number of parameters that a class may override but does not."""
    for base in cls.__mro__[1:]:
        for name, member in vars(base).items():
            has_arity = isinstance(member, FunctionType) and member.__code__.co_argcount == arity
            if has_arity and name not in RESERVED_NAMES and name not in vars(cls) and not name.startswith("_"):
                yield name


def _returns_value(method: Function) -> bool:
    return any(isinstance(node, ast.Return) and node.value is not None for node in ast.walk(method.tree))


def _similarity(name: str, inherited: str) -> float:
    plain = name.lower().strip("_").removeprefix("on_")
    if inherited == "start" and plain in START_SYNONYMS:
        return 1.0
    if plain != inherited and inherited in plain and "_" in plain.replace(inherited, ""):
        return 0.0  # A name such as `view_changed_old` has a whole extra word, which is not a slip.
    return SequenceMatcher(None, plain, inherited.removeprefix("on_")).ratio()


def missing_overrides(source: Source) -> Iterator[Finding]:
    """Find the lab's methods that only raise `NotImplementedError`, and that the student has not overridden."""
    part = source.part
    for base in part.__mro__:
        if is_students(base):
            continue
        for name, member in vars(base).items():
            is_abstract = isinstance(member, FunctionType) and member.__code__.co_names == ("NotImplementedError",)
            if is_abstract and getattr(part, name) is member:
                parameters = ", ".join(member.__code__.co_varnames[: member.__code__.co_argcount])
                yield Finding(
                    Symptom.ABSTRACT,
                    f"{part.__name__} has no method {name}, which {base.__name__} calls.",
                    definition_of(part),
                    f"Add `def {name}({parameters})` to the class.",
                )


def replaced_handlers(source: Source) -> Iterator[Finding]:
    """Find handlers that are lost because a later method of their class has the same name."""
    handled = {event.__name__ for event in source.part.__ds101_handlers__}
    for method in source.methods():
        classes = ast.walk(source.module(method.value.__code__.co_filename))
        body = next((each.body for each in classes if isinstance(each, ast.ClassDef) and method.tree in each.body), [])
        namesakes = (each for each in body if isinstance(each, ast.FunctionDef) and each.name == method.name)
        for name in (name for each in namesakes for name in _declared_events(each) if name not in handled):
            yield Finding(
                Symptom.SWALLOWED,
                f"The handler for {name} is lost, because a later method is also called {method.name}.",
                method.at(method.tree),
                "Give the two methods different names. If one is an old version, delete it instead, but keep its @on.",
                name,
            )


def hidden_methods(source: Source) -> Iterator[Finding]:
    """Find attributes that have the name of a handler, or of another method that is called."""
    part = source.part
    handlers = set(part.__ds101_handlers__.values())
    # A `self.start` does no harm, because that method has already been called.
    called = handlers.union(*(callees for _, callees in source.calls)) - RESERVED_NAMES - {"start"}
    given = (each for base in part.__mro__ if not is_students(base) for each in vars(base).values())
    functions = (member for member in given if isinstance(member, FunctionType))
    inherited = {name for function in functions for name in stored_attributes(function.__code__)}
    for method in source.methods():
        if method.name in inherited & called:
            problem = f"The inherited attribute `self.{method.name}` hides your method of the same name."
            yield Finding(
                Symptom.HIDDEN, problem, method.at(method.tree), "Rename the method and its calls.", method.name
            )
        for node in ast.walk(method.tree):
            match node:
                case ast.Attribute(ast.Name("self"), name, ast.Store()) if name in called - inherited:
                    if isinstance(getattr(part, name, None), FunctionType):
                        role = "handler" if name in handlers else "method"
                        problem = f"The attribute `self.{name}` hides the {role} of the same name."
                        remedy = "Rename the attribute wherever you assign or read it. Keep the name of the method."
                        yield Finding(Symptom.HIDDEN, problem, method.at(node), remedy, name)


def missing_handlers(source: Source, required: Collection[str] | None) -> Iterator[Finding]:
    """Find the types that have no handler, each with the method that was probably meant to handle it.

    Args:
        source: The node's code.
        required: The types that the task must handle, if the lab lists them because its harness ignores the others.
    """
    part = source.part
    own = [event for event in source.events if is_students(event)]
    for event in (*source.given.values(), *own):
        name = event.__name__
        inherited = handler_for(part, event)
        if inherited is not None and not _is_given_stub(part, inherited):
            continue
        if required is not None and name not in required and event not in own:
            continue
        method, is_certain = _meant_handler(source, event)
        parameters = "self, timer" if issubclass(event, Timer) else "self, message, sender"
        if inherited is not None:
            remedy = f"The inherited {inherited} does nothing. Override it with `def {inherited}({parameters})`."
        elif method is None and not issubclass(event, Timer) and name not in (required or ()):
            remedy = advice_on_unhandled(name)
        elif method is None:
            remedy = f"Add a method with the parameters ({parameters}), and write @on({name}) above it."
        elif handled := _events_of(method):
            remedy = f"{method.name} handles {handled[0].__name__} instead. If it is meant for {name}, correct its @on."
        else:
            remedy = f"Write @on({name}) above {method.name} if it is meant to handle {name}. Nothing calls it now."
        # No node handles every type, so a missing handler is a mistake in itself only if one was required or attempted.
        is_expected = name in required if required is not None else is_certain
        yield Finding(
            Symptom.SWALLOWED if is_expected else Symptom.REJECTED,
            f"{part.__name__} has no handler for {name}.",
            method.at(method.tree) if method else definition_of(part),
            remedy,
            name,
        )


def _is_given_stub(part: type, name: str) -> bool:
    """Return whether a method comes from the lab's base class and does nothing."""
    owner = next(cls for cls in part.__mro__ if name in vars(cls))
    return not is_students(owner) and not vars(owner)[name].__code__.co_names  # It uses no global and no attribute.


def _meant_handler(source: Source, event: type[Any]) -> tuple[Function | None, bool]:
    """Return the method that looks most like a handler for this type, and whether it is clearly meant as one."""
    arity = TIMER_ARITY if issubclass(event, Timer) else MESSAGE_ARITY
    unused = [method for method in _unused_methods(source) if len(method.tree.args.args) == arity]
    fitting = [method for method in unused if _fits(method, event)]
    for method in fitting:
        is_named = event.__name__.lower() in method.name.replace("_", "") or _is_named_after(method, event)
        if is_named or _fields_read(method):  # A method that reads no field fits every type, which proves nothing.
            return method, True
    # Otherwise, a handler may have the wrong type in its `@on`. Its fields or its parameter's name can reveal that.
    handlers = [method for method in source.methods() if len(method.tree.args.args) == arity and _events_of(method)]
    for method in handlers:
        if _fits(method, event) and not any(_fits(method, other) for other in _events_of(method)):
            return method, False
    for method in handlers:
        if _is_named_after(method, event) and not any(_is_named_after(method, other) for other in _events_of(method)):
            return method, False
    # A helper that only a deleted handler called is unused too, but its parameter has a name such as `index`.
    named = (each for each in fitting if _parameter(each) in EVENT_PARAMETERS)
    return next(named, None), False


def _parameter(method: Function) -> str:
    """Return the name of a method's first parameter after `self`, without underscores."""
    return method.tree.args.args[1].arg.replace("_", "")


def _is_named_after(method: Function, event: type) -> bool:
    return _parameter(method) == event.__name__.lower() and _parameter(method) not in EVENT_PARAMETERS


def _fits(method: Function, event: type[Any]) -> bool:
    return _fields_read(method) <= {field.name for field in fields(event)}.union(dir(event))


def _fields_read(method: Function) -> set[str]:
    """Return the attributes that a method reads from its first parameter after `self`."""
    parameter = method.tree.args.args[1].arg
    attributes = (node for node in ast.walk(method.tree) if isinstance(node, ast.Attribute))
    return {node.attr for node in attributes if isinstance(node.value, ast.Name) and node.value.id == parameter}


def _events_of(method: Function) -> tuple[type, ...]:
    return getattr(method.value, "__ds101_events__", ())


def _unused_methods(source: Source) -> Iterator[Function]:
    """Yield the methods that are not handlers, override nothing, and are never mentioned."""
    for method in source.methods():
        is_override = any(method.name in vars(cls) for cls in source.part.__mro__ if not is_students(cls))
        is_handler = method.name in source.part.__ds101_handlers__.values()
        is_special = method.name.startswith("__") and hasattr(object, method.name)
        if not (is_override or is_handler or is_special or method.name in source.used_names):
            yield method
