"""Hands the archives of one kind to a pytest test."""
import pytest
from released import archives


def for_each_archive(kind: str) -> pytest.MarkDecorator:
    """CI opens the archives of the repository, and ops/soak opens the further ones."""
    return pytest.mark.parametrize("archive", [
        pytest.param(path, id=archives.name_of(path), marks=[] if path.is_relative_to(archives.DATA) else [pytest.mark.long])
        for path in archives.find(kind)
    ])  # fmt: skip
