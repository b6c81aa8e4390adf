#include "common/config/host/interpreter.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <filesystem>
#include <fstream>

#include "tests/test_directory.hpp"

namespace hb::config {
namespace {

namespace fs = std::filesystem;

struct Row {
    const char* text;
    const char* problem;
    bool is_shell = false;
};

const Row kRows[] = {
    {"#!/bin/sh\nexit 0\n", ""},
    {"#! /bin/sh -e\nexit 0\n", ""},
    {"#!/usr/bin/env sh\n", ""},
    {"#!/usr/bin/env -S sh -e\n", ""},
    {"\x7f"
     "ELF...",
     ""},
    {"echo no first line\n", "", true},
    {"", "", true},
    {"#!\n", "", true},
    {"#!/usr/bin/python-of-old\n", "its interpreter /usr/bin/python-of-old is missing"},
    {"#!/usr/bin/env python-of-old\n", "its interpreter python-of-old is missing"},
    {"#!/bin/sh\r\nexit 0\r\n", "it has Windows (CRLF) line endings"},
};

TEST(Interpreter, IsThereOrNot) {
    const TestDirectory directory;
    const fs::path script = directory / "script";
    EXPECT_EQ(interpreter_of(script).problem, "No such file or directory");
    for (const Row& row : kRows) {
        std::ofstream(script) << row.text;
        fs::permissions(script, fs::perms::owner_all);
        const Interpreter found = interpreter_of(script);
        if (*row.problem == '\0')
            EXPECT_EQ(found.problem, "") << row.text;
        else
            EXPECT_THAT(found.problem, testing::HasSubstr(row.problem)) << row.text;
        EXPECT_EQ(found.is_shell, row.is_shell) << row.text;
    }
    fs::permissions(script, fs::perms::owner_read);
    EXPECT_EQ(interpreter_of(script).problem, "Permission denied");
}

}  // namespace
}  // namespace hb::config
