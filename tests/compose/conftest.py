import contextlib

import pytest

from support.engine import Engine, Unavailable


@pytest.fixture(scope="package")
def engine(request, tmp_path_factory):
    """A Docker engine that has the image."""
    try:
        with contextlib.closing(Engine(current=getattr(request, "param", None) == "current")) as made:
            made.have_base()
            made.build(tmp_path_factory.mktemp("context"))
            yield made
    except Unavailable as reason:
        pytest.skip(f"Docker: {reason}")
