"""When the warm-up of a JVM ends. The costs are given, so nothing here is timed."""
import itertools

import pytest
from bench.driver import warm_up
from harness.failures import Failed


def rounds_taken(costs, fewest=0):
    return len(warm_up.until_steady(iter(costs).__next__, fewest))


def test_continues_through_a_pause_in_the_improvement():
    falling = [164, 90, 60, 42, 44, 43, 42, 30, 22]
    assert rounds_taken(falling + [23, 21.8] * 10) == len(falling) + warm_up.WINDOW


def test_takes_the_fewest_rounds_even_if_the_cost_is_flat():
    assert rounds_taken(itertools.repeat(20), fewest=15) == 15


def test_gives_no_result_if_the_cost_keeps_falling():
    with pytest.raises(Failed, match="still falls"):
        rounds_taken(0.98**number for number in itertools.count())
