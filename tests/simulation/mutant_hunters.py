"""Reads driver/mutant_table.cpp, so that mutants can be listed and checked without a build."""
import pathlib
import re

TABLE = pathlib.Path(__file__).resolve().parent / "driver/mutant_table.cpp"


def hunters() -> dict[str, str]:
    """Returns the hunter of each mutant: a scenario, or a test program with its filter."""
    rows = TABLE.read_text().partition("kMutants[] = {")[2].partition("\n};")[0]
    rows = re.sub(r'"\s+"', "", rows)  # clang-format splits long texts
    return dict(re.findall(r'\{"([\w-]+)",(?:\s*"[^"]*",){3}\s*"([^"]+)"', rows))


def programs_of(hunter: str) -> list[str]:
    """Returns the test program that a hunter needs. A scenario needs none."""
    return re.findall(r"^\w+_test\b", hunter)
