#include "proto/reader.hpp"

#include <fmt/format.h>

#include "common/base/limits.hpp"
#include "common/base/text.hpp"

namespace hb::proto {

void Writer::share(Texts& texts) {
    texts_ = &texts;
    places_.clear();
}

std::uint32_t Writer::place(const std::string& text) {
    const auto [at, is_new] =
        places_.try_emplace(text, static_cast<std::uint32_t>(places_.size() + 1));
    if (is_new) *texts_->Add() = shortened(text, limits::kReasonBytes);
    return at->second;
}

void Reader::refuse(const char* what, const char* why) {
    if (good()) error_ = fmt::format("{}: {}", what, why);
}

void Reader::share(const Texts& texts) {
    texts_ = &texts;
    require(std::cmp_less_equal(texts.size(), 3 * limits::kGroups + 1), "texts", "too many");
    for (const std::string& text : texts) {
        if (!good()) return;
        require(!text.empty(), "texts", "one is empty");
        require(text.size() <= limits::kReasonBytes, "texts", "an entry is too long");
        require(is_plain_text(text), "texts", "an entry contains control characters");
    }
}

std::string Reader::at(std::uint32_t place, const char* what) {
    require(std::cmp_less_equal(place, texts_->size()), what, "not there");
    return good() ? texts_->Get(static_cast<int>(place - 1)) : std::string();
}

}  // namespace hb::proto
