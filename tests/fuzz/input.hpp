// The input of a fuzz target, taken from its front. Behind its end there are zeros and empty texts.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>

namespace hb::fuzz {

class Input {
  public:
    Input(const std::uint8_t* data, std::size_t size) : bytes_(data, data + size) {}

    [[nodiscard]] bool empty() const { return at_ == bytes_.size(); }
    std::uint8_t byte() { return empty() ? 0 : static_cast<std::uint8_t>(bytes_[at_++]); }
    std::string text(std::size_t most) {
        std::string taken = bytes_.substr(at_, most);
        at_ += taken.size();
        return taken;
    }
    std::string rest() { return text(std::string::npos); }

  private:
    std::string bytes_;
    std::size_t at_ = 0;
};

}  // namespace hb::fuzz
