# Suites: unit and golden (seconds), sim (seeds), rules (each dropped rule is seen), netns (real sockets in a namespace, root), lab (real binaries in namespaces, root), slow (the longest cases of those two), upgrade (the lab with released binaries), fuzz, bench.
join = [find_program('unit/join.py'), '@OUTPUT@', '@INPUT@']
subdir('lab')
if not get_option('tests')
  subdir_done()
endif
subdir('tidy')
subdir('unit')
subdir('golden')
subdir('sim')
subdir('netns')
subdir('postgresql')
subdir('fuzz')
subdir('bench')
