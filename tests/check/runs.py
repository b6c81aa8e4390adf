"""One run of a step or job: it calls programs, keeps their output in a log, and counts their cases."""
import json
import os
import pathlib
import shlex
import subprocess

import results
import stalls

PROCESSORS = len(os.sched_getaffinity(0))
HOUR = 3600
# `timeout` passes a signal on to all that it has started, also after a kill of the runner.
ENDS_WITH_US = ('setpriv', '--pdeathsig', 'TERM', 'timeout', '--verbose', '--kill-after=20')


class Failed(Exception):
    """A command has failed, and what follows depends on it."""


def introspect(build: str, what: str) -> list[dict]:
    return json.loads(subprocess.check_output(['meson', 'introspect', build, what]))


def tests_of(build: str, suites: list[str]) -> list[dict]:
    return [test for test in introspect(build, '--tests')
            if any(suite.rpartition(':')[2] in suites for suite in test['suite'])]


class Run:
    def __init__(self, log: pathlib.Path, seed: int = 1) -> None:
        self.log, self.seed = log, seed
        self.results = results.Results()
        self.remarks: list[str] = []
        log.parent.mkdir(parents=True, exist_ok=True)
        log.write_text('', encoding='utf-8')

    def execute(self, command: list[str], seconds: int, env: dict[str, str] | None = None,
                directory: str = '.') -> results.Ended:
        """A program that hangs has failed."""
        with self.log.open('a+', encoding='utf-8', errors='replace') as log:
            print('$', shlex.join(command)[:1000], file=log, flush=True)
            begin = log.tell()
            process = subprocess.Popen([*ENDS_WITH_US, str(seconds), *command],
                                       stdin=subprocess.DEVNULL, stdout=log, stderr=log, cwd=directory,
                                       env=os.environ | (env or {}))
            try:
                process.wait()
            finally:
                process.terminate()
                process.wait()
            log.seek(begin)
            return results.Ended(shlex.join(command)[:120], command, process.returncode, log.read(), env, directory)

    def call(self, *command: object, seconds: int = HOUR, env: dict[str, str] | None = None) -> str:
        """For a command that is no test. Returns its output."""
        ended = self.execute([str(word) for word in command], seconds, env)
        if ended.code != 0:
            raise Failed(f'{ended.output}\n{ended.name}: exit code {ended.code}')
        return ended.output

    def test(self, command: list[str], seconds: int) -> None:
        with stalls.StallWatch() as stalled:
            ended = self.execute(command, seconds)
        self.judge(ended, stalled, seconds)

    def meson_test(self, build: str, arguments: list[str], seconds: int) -> None:
        log = pathlib.Path(build, 'meson-logs', f'{self.log.stem}.json')
        for old in (log, *pathlib.Path(build).glob('*.xml')):
            old.unlink(missing_ok=True)
        with stalls.StallWatch() as stalled:
            meson = self.execute(['meson', 'test', '-C', build, '--no-rebuild', '--print-errorlogs',
                                  '--logbase', log.stem, *arguments], seconds)
        google_tests = {test['name'] for test in introspect(build, '--tests') if test['protocol'] == 'gtest'}
        programs = results.of_meson(log, build, google_tests) if log.exists() else []
        for ended in programs:
            self.judge(ended, stalled, seconds)
        is_explained = meson.code < 124 and any(ended.code not in (0, results.SKIPPED) for ended in programs)
        if not programs or (meson.code != 0 and not is_explained):
            raise Failed(meson.output)

    def judge(self, ended: results.Ended, stalled: list[stalls.Span], seconds: int) -> None:
        """Nothing else runs by now, so a case that a stall excuses is played alone. That result stands."""
        found = results.of_program(ended)
        for name, length in stalls.excused(ended, stalled).items():
            self.remarks.append(f'time-out during a stall of {length:.1f} s, so it is played once more: {name}')
            if report := ended.report_path():
                report.unlink(missing_ok=True)
                found.failures = [failure for failure in found.failures if failure[0] != name]
                command = [*ended.command, f'--gtest_filter={name}']
            else:
                found, command = results.Results(), ended.command
            env = {key: value for key, value in (ended.env or {}).items() if not key.startswith('GTEST_')}
            found.add(results.of_program(self.execute(command, seconds, env, ended.directory)))
        self.results.add(found)
