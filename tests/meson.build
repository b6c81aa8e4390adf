# Suites: unit and golden (seconds), few-seeds, scenes and sim (the simulator), scenarios (short stories of ha-lab), rules (each dropped rule is seen), netns (real sockets in a namespace, root), lab (real binaries in namespaces, root), slow (the longest cases of those two), upgrade (the lab with released binaries), fuzz, bench.
join = [find_program('unit/join.py'), '@OUTPUT@', '@INPUT@']
# Each of the joined files pays for GoogleTest's templates: never fewer than 11 tests in one.
tests_in_one = get_option('unity_size') > 22 ? get_option('unity_size') / 2 : 11
subdir('lab')
subdir('check')
subdir('tidy')
subdir('unit')
subdir('golden')
subdir('sim')
subdir('netns')
subdir('stories/database')
subdir('fuzz')
subdir('bench')

test('judge of blind faults', find_program('python3'), args: files('stories/web/blind_judge_cases.py'), suite: 'unit')
