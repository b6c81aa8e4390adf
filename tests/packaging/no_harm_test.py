#!/usr/bin/env python3
"""An ordinary year of a web pair: the suite must add no outage, no move and no alarm that lasts.

    no_harm_test.py ROOTS PACKAGES [EVENT]...

The events are in nginx_events.py and stack_events.py, and each can be played alone. The last line is "N passed,
N failed"; exit code 77, with the reason, where this machine cannot do it.
"""
import pathlib
import sys

from admin_hosts import AdminHosts, machine, prepare
from hosts_test import debs_in
from nginx_events import REINSTALLED, Nginx
from stack_events import Stack


class WebHosts(AdminHosts):
    site = None  # as the last event has left it


def main():
    roots, packages = (pathlib.Path(name).resolve() for name in sys.argv[1:3])
    if reason := machine.why_not():
        print(f'skipped: {reason}')
        return 77
    root = prepare(roots, debs_in(packages), ['--reinstall', *REINSTALLED])
    machine.enter_namespaces()
    return WebHosts(root, packages, machine.scratch_directory()).play(Nginx.cases + Stack.cases, sys.argv[3:])


if __name__ == '__main__':
    sys.exit(main())
