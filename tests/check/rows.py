"""The form of a row of table.py, and the two kinds of test that a row can have."""
import dataclasses
import glob
import re
from collections.abc import Callable

from builds import BUILD
from runs import Run, tests_of


@dataclasses.dataclass(frozen=True)
class Program:
    """A command. SEED stands for the run's seed, SEEDS:N for N seeds from there on, and * for files."""
    line: str

    def __call__(self, run: Run, seconds: int) -> None:
        line = re.sub(r'SEEDS:(\d+)', lambda count: f'SEED..{run.seed + int(count[1]) - 1}', self.line)
        words = line.replace('SEED', str(run.seed)).split()
        run.test([each for word in words for each in sorted(glob.glob(word)) or [word]], seconds)


def stories(files: str, options: str = '') -> Program:
    """Files below tests/stories, for Debian's pytest."""
    paths = ' '.join(f'tests/stories/{name}.py' for name in files.split())
    return Program(f'/usr/bin/pytest-3 {paths} --build={BUILD} {options}')


@dataclasses.dataclass(frozen=True)
class Suites:
    """Suites of Meson's tests, or one of several parts of them."""
    names: str
    options: str = ''
    build: str = BUILD
    part: tuple[int, int] = (1, 1)

    def __call__(self, run: Run, seconds: int) -> None:
        number, parts = self.part
        arguments = [f'--suite={name}' for name in self.names.split()] + self.options.split()
        if parts > 1:
            arguments += sorted(test['name'] for test in tests_of(self.build, self.names.split()))[number - 1::parts]
        run.meson_test(self.build, arguments, seconds)


@dataclasses.dataclass(frozen=True)
class Row:
    name: str
    minutes: int  # on two slow cores, without `needs`
    about: str
    needs: list[Callable[[Run], None]]
    tests: list[Program | Suites]

    def is_called(self, name: str) -> bool:
        """The name `vm` stands for `vm-disk`, `vm-nfs` and so on."""
        return f'{self.name}-'.startswith(f'{name}-')

    def takes_seed(self) -> bool:
        return any(isinstance(test, Program) and 'SEED' in test.line for test in self.tests)

    def limit(self) -> int:
        """After so many seconds, a test counts as hanging."""
        return 60 * (10 + 3 * self.minutes)

    def in_parts(self, parts: int) -> list['Row']:
        """For a row of suites. `minutes` is the time of each part."""
        return [dataclasses.replace(self, name=f'{self.name}-{number}',
                                    tests=[dataclasses.replace(test, part=(number, parts)) for test in self.tests])
                for number in range(1, parts + 1)]
