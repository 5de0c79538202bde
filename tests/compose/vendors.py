"""The rows of compose/image/vendors.txt."""

from support.folders import ROOT


def rows(kind):
    """(vendor, arguments) for each row of that kind, without the vendors that only `./lab modernize` knows."""
    lines = [line.split() for line in (ROOT / "compose/image/vendors.txt").read_text().splitlines()]
    lines = [row for row in lines if row and not row[0].startswith("#")]
    others = {row[0] for row in lines if row[1:] == ["role", "modernize"]}
    return [(row[0], row[2:]) for row in lines if row[1] == kind and row[0] not in others]


def is_replaceable(image):
    """Whether kraftlab's image stands in for this one, whatever its registry and tag."""
    name = image.split("@")[0].split(":")[0]
    known = ["kraftlab", *(name for _, names in rows("image") for name in names)]
    return any(name == one or (name.endswith(f"/{one}") and "." in name.split("/")[0]) for one in known)
