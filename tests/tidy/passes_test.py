#!/usr/bin/env python3
"""Which files the linters have to read, in a small repository with one release."""
import pathlib
import subprocess
import tempfile
import unittest
import unittest.mock

import passes

SOURCES = {'a.cpp': '#include "a.hpp"\n', 'a.hpp': '#include "base.hpp"\n', 'base.hpp': '', 'b.cpp': ''}


class ToRead(unittest.TestCase):
    def setUp(self):
        scratch = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.enterContext(unittest.mock.patch.object(passes, 'CACHE', scratch / 'cache'))
        self.root = scratch / 'tree'
        (self.root / 'tests').mkdir(parents=True)
        for name, text in (SOURCES | {'.clang-tidy': ''}).items():
            self.write(name, text)
        self.write('tests/releases.txt', f'# the oldest first\n0000000\n{self.commit()}')

    def write(self, name, text):
        (self.root / name).write_text(text, encoding='utf-8')

    def commit(self):
        return subprocess.check_output('git init -q && git add . && git -c user.name=a -c user.email=a@example.org '
                                       'commit -qm a && git rev-parse HEAD', shell=True, cwd=self.root, text=True)

    def to_read(self):
        known = passes.Passes(self.root)
        return {path.name for path in self.root.glob('*.?pp') if not known.has(path.name)}

    def test_new_and_changed_files_are_read_whether_committed_or_not(self):
        self.assertEqual(self.to_read(), set())
        self.write('b.cpp', 'int b;')
        self.write('c.cpp', '')
        self.assertEqual(self.to_read(), {'b.cpp', 'c.cpp'})
        self.commit()
        self.assertEqual(self.to_read(), {'b.cpp', 'c.cpp'})

    def test_a_changed_header_brings_all_that_includes_it(self):
        self.write('base.hpp', 'int base;')
        self.assertEqual(self.to_read(), {'a.cpp', 'a.hpp', 'base.hpp'})

    def test_changed_or_new_settings_bring_everything(self):
        self.write('.clang-tidy', 'Checks: "*"')
        self.assertEqual(self.to_read(), set(SOURCES))
        self.write('.clang-tidy', '')
        self.write('tests/.clang-format', '')
        self.assertEqual(self.to_read(), set(SOURCES))

    def test_an_unknown_release_excuses_nothing(self):
        self.write('tests/releases.txt', '0000000\n')
        self.assertEqual(self.to_read(), set(SOURCES))

    def test_a_file_that_has_passed_is_read_again_only_after_a_change(self):
        self.write('b.cpp', 'int b;')
        passes.Passes(self.root).add(['b.cpp'])
        self.assertEqual(self.to_read(), set())
        self.write('b.cpp', 'int c;')
        self.assertEqual(self.to_read(), {'b.cpp'})


if __name__ == '__main__':
    unittest.main()
