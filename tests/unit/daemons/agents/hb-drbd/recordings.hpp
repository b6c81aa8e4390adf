// The output of DRBD 8.4's tools, as it was recorded in virtual machines.
#pragma once

#include <gtest/gtest.h>

#include <fstream>
#include <sstream>
#include <string>

#include "tests/ha-lab/lab/paths.hpp"

namespace hb::drbd {

inline std::string recorded(const std::string& name) {
    const std::ifstream file(source_path("tests/golden/drbd/8.4-" + name));
    EXPECT_TRUE(file.is_open()) << name;
    std::ostringstream text;
    text << file.rdbuf();
    return text.str();
}

}  // namespace hb::drbd
