# The commands in one program file, too (../programs.hpp).
hactl = executable('hactl', '../programs.cpp', dependencies: tool_dep, link_args: only_used, install: true)
