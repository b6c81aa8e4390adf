"""Builds what tools/demo needs. That is a part of the check's own build, so a check goes on from there."""
import os
import pathlib
import sys

import builds
from builds import BUILD
from runs import PROCESSORS, Failed, Run


def main() -> None:
    builds.claim()
    run = Run(pathlib.Path(BUILD, 'check', 'demo.log'))
    try:
        builds.configured(run)
    except Failed as failure:
        sys.exit(str(failure))
    command = ['tools/with-progress', str(run.log), 'ninja', '-C', BUILD, '-j', str(PROCESSORS), 'demo']
    os.execve(command[0], command, os.environ | builds.HUGE_PAGES)


if __name__ == '__main__':
    main()
