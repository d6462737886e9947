"""A pytest plugin that prints what the tests have cost. Processor time counts only the processes that a test has waited for."""
import collections
import os

import pytest

SHOWN = 15


def processor_seconds():
    return sum(os.times()[:4])


class Costs:
    def __init__(self):
        self.counted = processor_seconds()
        self.elapsed, self.processor = collections.Counter(), collections.Counter()

    @pytest.hookimpl(wrapper=True)
    def pytest_runtest_makereport(self):
        """Runs in the test's worker, whose reports reach the main process with all their attributes."""
        report = yield
        before, self.counted = self.counted, processor_seconds()
        report.processor_seconds = self.counted - before
        return report

    def pytest_runtest_logreport(self, report):
        self.processor[report.nodeid] += getattr(report, "processor_seconds", 0)
        if type(report) is pytest.TestReport:  # the duration of a test includes its subtests
            self.elapsed[report.nodeid] += report.duration

    def pytest_terminal_summary(self, terminalreporter):
        if len(self.elapsed) < 2:
            return
        terminalreporter.section("costs")
        terminalreporter.line("elapsed  processor")
        for test, seconds in self.elapsed.most_common(SHOWN):
            terminalreporter.line(f"{seconds:5.0f} s {self.processor[test]:8.0f} s  {test}")
        terminalreporter.line(f"{self.elapsed.total():5.0f} s {self.processor.total():8.0f} s  all {len(self.elapsed)} tests")
