#!/usr/bin/env python3
"""Checks that a library of cores makes no system call, by the symbols that it needs from outside.

    core_symbols.py LIBRARY
"""
import re
import subprocess
import sys

# These functions of the C library only compute, or end the process after a failed assertion.
# `close` comes with UniqueFd: a shell passes descriptors on, and never opens one.
PLAIN_C = re.compile(r'mem\w+|str\w+|bcmp|explicit_bzero|is(space|digit|alpha|alnum)|to(lower|upper)'
                     r'|ceil|floor|l*round|pow|abort|stderr|fprintf|fwrite|close')
OF_THE_COMPILER = re.compile(r'_\w+')
# C++ that reaches the kernel. Timers and the minute of a given time are computed.
IMPURE_CPP = re.compile(r'hb::runtime::(?!Timer|Clock|minute_of_day)|hb::log::Logger|hb::config::load_'
                        r'|hb::wire::(seal_text|SealReader)|hb::master::seal_files'
                        r'|std::(\w+::)*(now\(|filesystem|basic_[io]?fstream|basic_filebuf|thread|random_device)')


def symbols(option):
    lines = subprocess.run(['nm', '--demangle', option, sys.argv[1]], capture_output=True, check=True,
                           text=True).stdout
    return set(re.findall(r'^[0-9a-f ]+ [A-Za-z] (.+)$', lines, re.M))


def is_impure(symbol):
    if not re.fullmatch(r'\w+', symbol):
        return IMPURE_CPP.match(symbol)
    symbol = re.sub(r'^__(?!asan)(\w+?)(_chk|_2)$', r'\1', symbol)  # of _FORTIFY_SOURCE
    return not PLAIN_C.fullmatch(symbol) and not OF_THE_COMPILER.fullmatch(symbol)


needed = symbols('--undefined-only') - symbols('--defined-only')
impure = sorted(filter(is_impure, needed))
for each in impure:
    print(f'{sys.argv[1]} needs {each}: a core makes no system call; its host gives it values')
print(f'{len(needed)} symbols, {len(impure)} findings')
sys.exit(1 if impure or not needed else 0)
