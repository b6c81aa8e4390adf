#!/usr/bin/env python3
"""Shows that each rule of folders.py can fail: the same text is accepted in one place and refused in another."""
import unittest

from folders import findings

# The text, where it may stand, where it may not, and a word of the finding.
CASES = [
    ('#include "common/ipc/master.hpp"', 'common/status', 'common/model', 'come before'),
    ('#include "proto/codec.hpp"', 'daemons/reporters/hb-web', 'common/runtime', 'come before'),
    ('#include "tests/sim/world.hpp"', 'tests/unit', 'tests/ha-lab', 'come before'),
    ('#include "daemons/hb-master/start.hpp"', 'daemons/hb-master', 'daemons/hb-master/state', 'come before'),
    ('#include "daemons/hb-master/start.hpp"', 'tests/ha-lab', 'tools/hactl', 'another program'),
    ('#include "daemons/reporters/hb-web/page.hpp"', 'daemons/reporters/hb-web', 'daemons/reporters/hb-role',
     'another program'),
    ('#include <unistd.h>', 'common/config/host', 'common/config', 'is pure'),
    ('#include "common/runtime/events.hpp"', 'daemons/hb-comm/media', 'daemons/hb-comm/links', 'is pure'),
    ('std::filesystem::exists(path);', 'common/config/checks', 'common/config/drivers', 'is pure'),
    ('runtime::now();', 'daemons/hb-master', 'daemons/hb-master/core', 'is pure'),
    ('#include <sys/wait.h>', 'tests/lab', 'tests/sim', 'replay'),
    ('steady_clock::now();', 'common/runtime', 'daemons/reporters/hb-web', 'clock'),
    ('#include <event2/event.h>', 'common/runtime', 'common/net', 'belongs in'),
    ('#include "node.pb.h"', 'proto', 'tests/unit', 'belongs in'),
    ('#include <netlink/msg.h>', 'common/net', 'daemons/hb-comm', 'belongs in'),
    ('runs("0.2.0");', 'common/compat', 'tools/hactl', 'compares releases'),
    ('node.release.version < wanted;', 'common/compat', 'common/status', 'compares releases'),
    ('theirs != kUntoldVersion;', 'common/compat', 'common/model', 'compares releases'),
    ('', 'daemons/helpers/hb-new', 'daemons/reporters/hb-web/new', 'no place'),
]


class Folders(unittest.TestCase):
    def expect_one(self, word, *arguments):
        found = list(findings(*arguments))
        self.assertEqual(len(found), 1, found)
        self.assertIn(word, found[0])

    def test_the_folder_decides(self):
        for text, right, wrong, word in CASES:
            with self.subTest(text=text, folder=wrong):
                self.assertEqual(list(findings({f'{right}/a.cpp': text})), [])
                self.expect_one(word, {f'{wrong}/a.cpp': text})

    def test_a_core_or_a_simulated_shell_makes_its_headers_pure(self):
        header = {'daemons/helpers/hb-new/b.hpp': '#include <sys/socket.h>'}
        text = '#include "daemons/helpers/hb-new/b.hpp"'
        self.assertEqual(list(findings({'daemons/helpers/hb-new/a.cpp': text, **header})), [])
        self.expect_one('b.hpp: is pure', {'daemons/helpers/hb-new/a_core.cpp': text, **header})
        self.expect_one('b.hpp: is pure', {'daemons/helpers/hb-new/a.cpp': text, **header},
                        {'daemons/helpers/hb-new/a.cpp'})

    def test_an_exception_covers_only_its_header(self):
        self.expect_one('<fcntl.h>', {'common/runtime/unique_fd.hpp': '#include <unistd.h>\n#include <fcntl.h>'})


if __name__ == '__main__':
    unittest.main()
