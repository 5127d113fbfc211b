"""worker.py FOLDER: runs sites at the word of kernel.ts, and ends when the folder is gone or says so.

Request N is the file FOLDER/N.json, because the full kernel has no standard input; its answer is one line of JSON on standard output.
A failure answers {"error": text} and leaves no site.
"""

import itertools
import json
import os
import resource
import sys
import time
import traceback

sys.path.append(os.path.join(os.path.dirname(os.path.abspath(__file__)), "..", "..", "lab"))

from running_site import RunningSite  # noqa: E402 - it needs test/lab on the path


class Worker:
    def __init__(self, scratch):
        self._scratch = scratch
        self._site = None

    def boot(self, machines, trunk):
        self.drop()
        self._site = RunningSite(self._scratch)
        states = self._site.boot(machines)
        if trunk is not None:
            self._site.filter_vlans(trunk)
        self._site.start_workloads()
        return states

    def cold_start(self, machines):
        """The states of these machines, beside the site."""
        site = RunningSite(self._scratch)
        try:
            return site.boot(machines)
        finally:
            site.close()

    def run(self, host, words):
        return dict(zip(("code", "stdout", "stderr"), self._site.machines[host].run(words)))

    def play(self, flows, actions):
        return self._site.play(flows, actions)

    def hold(self, packets, listeners):
        return self._site.hold(packets, listeners)

    def survey(self, packets):
        return self._site.survey(packets)

    def survey_restarted(self, machines, tags, packets):
        return self._site.survey_restarted(machines, tags, packets)

    def drop(self):
        site, self._site = self._site, None
        if site is not None:
            site.close()


def requests(folder):
    for number in itertools.count():
        path = f"{folder}/{number}.json"
        while not os.path.exists(path):
            if not os.path.exists(folder):
                return
            time.sleep(0.02)
        with open(path, encoding="utf-8") as file:
            request = json.load(file)
        if request["do"] == "end":
            return
        yield request


def main(folder):
    # Each flow has sockets of its own, and the full kernel starts with a limit of 1,024 files.
    _, most = resource.getrlimit(resource.RLIMIT_NOFILE)
    resource.setrlimit(resource.RLIMIT_NOFILE, (most, most))
    worker = Worker(f"{folder}/scratch")
    for request in requests(folder):
        try:
            answer = {"value": getattr(worker, request.pop("do"))(**request)}
        except Exception:  # noqa: BLE001 - the judge must learn of any failure, and the next site must start clean
            answer = {"error": traceback.format_exc()}
            worker.drop()
        print(json.dumps(answer), flush=True)
    worker.drop()


if __name__ == "__main__":
    main(sys.argv[1])
