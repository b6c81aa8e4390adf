#include "daemons/lib/shared/scsi_disk.hpp"

#include <gtest/gtest.h>
#include <scsi/sg_lib.h>

#include <array>
#include <cstdint>

namespace hb::reserve {
namespace {

// The answer goes through the installed library, because its versions sort some differently.
DiskResult result_of_sense(std::uint8_t key, std::uint8_t code) {
    const std::array<std::uint8_t, 18> sense{0x70, 0, key, 0, 0, 0, 0, 10, 0, 0, 0, 0, code};
    return result_of(sg_err_category_sense(sense.data(), sense.size()));
}

TEST(ScsiAnswers, AnUnknownCommandOrFlagMeansThatTheStorageLacksIt) {
    constexpr std::uint8_t kInvalidCommand = 0x20;
    constexpr std::uint8_t kInvalidFieldInCommand = 0x24;
    constexpr std::uint8_t kInvalidFieldInParameters = 0x26;  // such as APTPL
    for (const auto code : {kInvalidCommand, kInvalidFieldInCommand, kInvalidFieldInParameters})
        EXPECT_EQ(result_of_sense(SPC_SK_ILLEGAL_REQUEST, code), DiskResult::kUnsupported) << +code;
}

TEST(ScsiAnswers, AFaultOfTheStorageMayPass) {
    EXPECT_EQ(result_of_sense(SPC_SK_NOT_READY, 0x08), DiskResult::kFailed);
    EXPECT_EQ(result_of_sense(SPC_SK_HARDWARE_ERROR, 0), DiskResult::kFailed);
}

}  // namespace
}  // namespace hb::reserve
