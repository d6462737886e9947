"""Warms a JVM up. Until it has compiled the code of a workload, it needs several times as much CPU time for it."""

import math
from collections.abc import Callable

from harness.failures import Failed

WINDOW = 4  # rounds without a new lowest cost
TOLERANCE = 0.03  # a smaller improvement is noise
NEW_BROKER_ROUNDS = 15  # a new broker improves for so long that noise can look like the end
MOST_ROUNDS = 40


def is_steady(costs: list[float]) -> bool:
    """A failed round has an infinite cost, and is no evidence that the cost has stopped falling."""
    costs = [cost for cost in costs if math.isfinite(cost)]
    return len(costs) > WINDOW and min(costs[-WINDOW:]) >= (1 - TOLERANCE) * min(costs[:-WINDOW])


def until_steady(cost_of_round: Callable[[], float], fewest: int = 0) -> list[float]:
    """Repeats a round until its CPU cost has stopped falling, and returns the cost of each round."""
    costs = []
    while len(costs) < fewest or not is_steady(costs):
        if len(costs) >= max(MOST_ROUNDS, fewest):
            raise Failed(f"the CPU cost still falls after {len(costs)} rounds of warm-up; use larger rounds")
        costs.append(cost_of_round())
    return costs
