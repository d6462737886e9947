"""Chromium without a window, driven over a pipe by its DevTools protocol."""

import base64
import fcntl
import json
import os
import subprocess
import tempfile
import time

from harness.waiting import wait_until

ANSWER_SECONDS = 30


class Browser:
    """One tab. What its pages complain of is kept in `complaints`."""

    def __init__(self, width=1280, height=900):
        # Chromium's helper processes can write to the profile after the main one has ended.
        self.folder = tempfile.TemporaryDirectory(prefix="sealane-browser-", ignore_cleanup_errors=True)
        read, self.to_browser = os.pipe()
        self.from_browser, write = os.pipe()

        def connect():
            ends = [fcntl.fcntl(end, fcntl.F_DUPFD, 10) for end in (read, write)]
            os.dup2(ends[0], 3)  # where it is told what to do
            os.dup2(ends[1], 4)

        command = [
            "chromium",
            "--headless=new",
            "--no-sandbox",
            "--disable-gpu",
            "--remote-debugging-pipe",
            f"--user-data-dir={self.folder.name}",
        ]
        self.process = subprocess.Popen(
            command, preexec_fn=connect, pass_fds=(3, 4), stdin=subprocess.DEVNULL, stderr=subprocess.DEVNULL
        )
        os.close(read)
        os.close(write)
        self.number, self.rest, self.session, self.complaints = 0, b"", None, []
        target = self.ask("Target.createTarget", url="about:blank")["targetId"]
        self.session = self.ask("Target.attachToTarget", targetId=target, flatten=True)["sessionId"]
        for domain in ("Page", "Runtime", "Log"):
            self.ask(f"{domain}.enable")
        self.ask("Performance.enable")
        self.resize(width, height)

    def __enter__(self):
        return self

    def __exit__(self, *_):
        self.process.kill()
        self.process.wait()
        os.close(self.to_browser)
        os.close(self.from_browser)
        self.folder.cleanup()

    def messages(self):
        while b"\0" not in self.rest:
            more = os.read(self.from_browser, 1 << 20)
            if not more:
                raise RuntimeError("chromium has ended")
            self.rest += more
        *whole, self.rest = self.rest.split(b"\0")
        return [json.loads(one) for one in whole]

    def ask(self, method, **parameters):
        self.number += 1
        question = {"id": self.number, "method": method, "params": parameters}
        if self.session:
            question["sessionId"] = self.session
        os.write(self.to_browser, json.dumps(question).encode() + b"\0")
        end = time.monotonic() + ANSWER_SECONDS
        answer = None
        while answer is None and time.monotonic() < end:
            for message in self.messages():
                if message.get("id") == self.number:
                    answer = message
                self.note(message)
        if answer is None or "error" in answer:
            raise RuntimeError(f"{method}: {answer}")
        return answer["result"]

    def note(self, message):
        told = message.get("params", {})
        if message.get("method") == "Runtime.exceptionThrown":
            details = told["exceptionDetails"]
            self.complaints.append(details.get("exception", {}).get("description", details["text"]))
        if (
            message.get("method") == "Log.entryAdded"
            and told["entry"]["level"] == "error"
            and told["entry"]["source"] != "network"
        ):
            self.complaints.append(told["entry"]["text"])

    def resize(self, width, height, dark=False):
        self.ask("Emulation.setDeviceMetricsOverride", width=width, height=height, deviceScaleFactor=1, mobile=width < 600)
        self.ask("Emulation.setEmulatedMedia", features=[{"name": "prefers-color-scheme", "value": "dark" if dark else "light"}])

    def open(self, address):
        # Another part of the same page would not be loaded anew.
        self.ask("Page.navigate", url="about:blank")
        self.ask("Page.navigate", url=address)

    def js(self, expression):
        told = self.ask("Runtime.evaluate", expression=expression, awaitPromise=True, returnByValue=True)
        if "exceptionDetails" in told:
            raise RuntimeError(f"{expression}: {told['exceptionDetails']}")
        return told["result"].get("value")

    def layouts(self):
        """Returns how often the browser has laid out the page."""
        return next(one["value"] for one in self.ask("Performance.getMetrics")["metrics"] if one["name"] == "LayoutCount")

    def text(self, selector="body"):
        return self.js(f"document.querySelector({json.dumps(selector)})?.innerText ?? ''")

    def wait(self, expression, seconds=10):
        """Whether the expression became true in time."""
        return wait_until(lambda: self.js(expression), seconds, 0.05)

    def shows(self, words, seconds=10):
        return self.wait(f"document.body?.innerText.includes({json.dumps(words)})", seconds)

    def press(self, words):
        """The button that says so, as a click does."""
        found = f"[...document.querySelectorAll('button')].findLast((one) => one.textContent === {json.dumps(words)})"
        self.js(f"{found}.click()")

    def type(self, selector, words):
        self.js(f"document.querySelector({json.dumps(selector)}).focus()")
        self.ask("Input.insertText", text=words)

    def picture(self, path):
        self.ask("Emulation.setScrollbarsHidden", hidden=True)
        path.write_bytes(base64.b64decode(self.ask("Page.captureScreenshot", format="png")["data"]))
