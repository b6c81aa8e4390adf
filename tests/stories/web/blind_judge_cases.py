#!/usr/bin/env python3
"""The judge of the blind faults must find each kind of lie, and accept the truth beside it."""
import unittest

from blind_judge import Draw, Message, Span, judge

ALL_CLEAR = Message(110, 'node1', 'good')


def judged(down=(0, 0), statuses=((5, False), (110, True)), **said):
    """The kinds of lies and of excuses in two minutes, in which the client has no answer during `down`."""
    answers = [n / 4 for n in range(480) if not down[0] < n / 4 < down[1]]
    verdict = judge(Draw(Span(0, 120), answers, statuses=list(statuses), **said))
    return [kind for kind, _ in verdict.lies], [kind for kind, _ in verdict.excuses]


def alarm(at, health='outage', sender='node2'):
    return Message(at, sender, health)


TRUE = [], []


class Judge(unittest.TestCase):
    def test_a_minute_without_service_needs_a_message(self):
        self.assertEqual(judged((10, 69)), TRUE)
        self.assertEqual(judged((10, 71)), (['silent-outage'], []))
        self.assertEqual(judged((10, 100), messages=[alarm(30), ALL_CLEAR]), TRUE)
        self.assertEqual(judged((10, 100), messages=[alarm(75), ALL_CLEAR]), (['silent-outage'], []))

    def test_an_early_all_clear_ends_what_a_message_has_told(self):
        self.assertEqual(judged((10, 100), messages=[alarm(20), alarm(25, 'good')]), (['silent-outage'], []))

    def test_a_message_does_not_excuse_the_status(self):
        self.assertEqual(judged((10, 100), [(50, True)], messages=[alarm(30), ALL_CLEAR]), (['silent-outage'], []))

    def test_a_named_blind_spot_excuses_only_silence(self):
        self.assertEqual(judged((10, 80), is_named_blind_spot=True, messages=[alarm(100), ALL_CLEAR]),
                         (['false-outage'], ['named-blind-spot']))

    def test_an_outage_is_reported_only_while_there_is_one(self):
        self.assertEqual(judged(messages=[alarm(20, 'at risk'), ALL_CLEAR]), TRUE)
        self.assertEqual(judged(messages=[alarm(20), ALL_CLEAR]), (['false-outage'], []))
        self.assertEqual(judged((10, 18), messages=[alarm(20), ALL_CLEAR]), TRUE)
        self.assertEqual(judged((10, 18), messages=[alarm(30), ALL_CLEAR]), (['false-outage'], []))

    def test_only_the_node_that_is_cut_off_may_err_and_only_meanwhile(self):
        for node, at, expected in (('node2', 20, ([], ['cut-off'])), ('node1', 20, (['false-outage'], [])),
                                   ('node2', 50, (['false-outage'], []))):
            self.assertEqual(judged(messages=[alarm(at), ALL_CLEAR], cut_off={node: Span(0, 30)}), expected)

    def test_a_record_is_within_a_factor_of_two_or_two_seconds(self):
        for down, record, is_true in (((10, 18), (17.997, 18), False), ((10, 18), (14, 18), True),
                                      ((10, 18), (10, 26), True), ((10, 18), (10, 27), False),
                                      ((10, 11.5), (11.4, 11.5), True), ((0, 0), (10, 11), True),
                                      ((0, 0), (10, 13), False), ((10, 18), (50, 58), False)):
            self.assertEqual(judged(down, records=[('node2', Span(*record))]),
                             TRUE if is_true else (['wrong-length'], []), (down, record))

    def test_no_outage_is_ten_seconds_longer_than_with_keepalived(self):
        oracle = [n / 4 for n in range(480) if not 10 < n / 4 < 14]
        self.assertEqual(judged((10, 23), oracle_answers=oracle), TRUE)
        self.assertEqual(judged((10, 25), oracle_answers=oracle), (['worse-than-keepalived'], []))

    def test_the_remedy_restores_the_status_the_service_and_the_messages(self):
        self.assertEqual(judged(statuses=[(5, True), (110, False)]), (['no-remedy'], []))
        self.assertEqual(judged((100, 130)), (['no-remedy'], []))
        self.assertEqual(judged(messages=[alarm(20, 'at risk')]), (['no-all-clear'], []))


if __name__ == '__main__':
    unittest.main()
