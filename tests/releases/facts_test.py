#!/usr/bin/env python3
"""The comparison with the releases allows additions, and notices every other kind of change."""
import unittest

import facts
import samples


def status(**changed):
    return facts.of_json({'nodes': [{'name': 'a', 'status': 'dead', 'reason': 'it is off', 'age_ms': 5, **changed}]})


class Facts(unittest.TestCase):
    def test_json_may_get_new_members_sentences_and_times(self):
        self.assertLessEqual(status(), status(new=1, reason='it has no power', age_ms=6))

    def test_json_keeps_members_types_and_keywords(self):
        for other in (status(status='down'), status(age_ms='5'), status(reason=None), status(name='b'),
                      facts.of_json({'nodes': [{'name': 'a', 'status': 'dead', 'age_ms': 5}]})):
            self.assertTrue(status() - other, other)

    def test_a_series_keeps_its_type_labels_and_value(self):
        text = '# TYPE up gauge\nup{node="a"} 1\n'
        self.assertLessEqual(facts.of_metrics(text), facts.of_metrics(text + 'up{node="b"} 0\n'))
        for change in (('gauge', 'counter'), ('node', 'host'), ('"}', '",link="x"}'), (' 1', ' 0')):
            self.assertTrue(facts.of_metrics(text) - facts.of_metrics(text.replace(*change)), change)

    def test_a_file_gets_only_what_its_old_reader_skips(self):
        text = 'ha-suite data 1\nwitness 4\nend\n'
        old = facts.of_file('/data', text)
        self.assertEqual(old, facts.of_file('/data', text.replace('4', '75')))
        for change in (('1', '2'), ('4', '4 0'), ('end', 'stamp 7\nend')):
            self.assertTrue(old - facts.of_file('/data', text.replace(*change)), change)
        self.assertLessEqual(facts.of_file('/files', 'in-place 1\n'), facts.of_file('/files', 'in-place 1 new=0\n'))

    def test_a_sample_is_read_as_it_was_written(self):
        self.assertEqual(facts.from_text(facts.to_text({'probe': status()})), {'probe': status()})

    def test_a_difference_excuses_only_the_release_that_it_names(self):
        recorded = [('probe', ('exit', '0'), 'old | exit | 0'), ('probe', ('exit', '7'), 'new | exit | 7')]
        comparer = samples.Comparer(recorded, ['old | *'])
        self.assertFalse(comparer.complaint('probe', {('exit', '7')}))
        self.assertTrue(comparer.complaint('probe', {('exit', '0')}))

    def test_the_release_has_samples_and_every_difference_has_a_fact(self):
        names = [name for story in samples.STORIES for _, _, name in samples.recorded(story)]
        for pattern in samples.differences():
            self.assertTrue(any(facts.matches(pattern, name) for name in names), pattern)


if __name__ == '__main__':
    unittest.main()
