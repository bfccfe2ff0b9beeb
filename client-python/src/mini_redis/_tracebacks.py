"""Keeps the application's exceptions, which often quote a job, from forging lines of the log."""

import logging
from collections.abc import Iterable

from ._errors import escape


def escape_traceback(record: logging.LogRecord) -> bool:
    """A log filter. It replaces the exception with an escaped copy if any text in it needs that."""
    if record.exc_info and (error := record.exc_info[1]) is not None:
        errors = reachable(error)
        if any(text != escape(text) for each in errors for text in _texts(each)):
            copy = _copy_all(errors)[id(error)]
            record.exc_info = (type(copy), copy, record.exc_info[2])
    return True


def reachable(error: BaseException) -> list[BaseException]:
    """An exception with all its causes, contexts and members."""
    found: dict[int, BaseException] = {}
    pending: list[BaseException | None] = [error]
    while pending:
        if (each := pending.pop()) is not None and id(each) not in found:
            found[id(each)] = each
            pending += [each.__cause__, each.__context__]
            if isinstance(each, BaseExceptionGroup):
                pending += each.exceptions
    return list(found.values())


def _texts(error: BaseException) -> list[str]:
    """What a traceback shows of one exception, apart from its frames."""
    source = [error.filename, error.text] if isinstance(error, SyntaxError) else []
    return [*map(_text, [error, *source]), *_notes(error)]


def _notes(error: BaseException) -> list[str]:
    notes = getattr(error, "__notes__", [])
    return [_text(note) for note in notes] if isinstance(notes, (list, tuple)) else [_text(notes)]


def _text(value: object) -> str:
    try:
        return str(value)
    except Exception:
        return "<str() failed>"


def _copy_all(errors: Iterable[BaseException]) -> dict[int, Exception]:
    """Escaped copies with the same class names, frames and links, by the id of their originals."""
    copies: dict[int, Exception] = {}

    def copy_of(error: BaseException) -> Exception:
        if id(error) not in copies:
            kind = type(error)
            names = {"__module__": kind.__module__, "__qualname__": kind.__qualname__}
            if isinstance(error, BaseExceptionGroup):
                group = type(kind.__name__, (ExceptionGroup,), names)
                copies[id(error)] = group(escape(error.message), [*map(copy_of, error.exceptions)])
            else:
                copies[id(error)] = type(kind.__name__, (Exception,), names)(escape(_text(error)))
        return copies[id(error)]

    for error in errors:
        copy = copy_of(error).with_traceback(error.__traceback__)
        copy.__cause__ = None if error.__cause__ is None else copy_of(error.__cause__)
        copy.__context__ = None if error.__context__ is None else copy_of(error.__context__)
        copy.__suppress_context__ = error.__suppress_context__
        for note in _notes(error):
            copy.add_note(escape(note))
    return copies
