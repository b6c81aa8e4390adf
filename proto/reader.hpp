// What the codec knows while it fills or reads one message. Internal to proto/.
#pragma once

#include <google/protobuf/repeated_ptr_field.h>

#include <cstdint>
#include <map>
#include <string>
#include <string_view>
#include <utility>

#include "common/base/result.hpp"
#include "common/model/ids.hpp"

namespace hb::proto {

using Texts = google::protobuf::RepeatedPtrField<std::string>;

class Writer {
  public:
    // Of the message around: versions leave it out.
    Incarnation around;

    // From here on `texts` takes the sentences that many groups share, each once.
    void share(Texts& texts);
    [[nodiscard]] std::uint32_t place(const std::string& text);  // from 1; an empty text has none

  private:
    Texts* texts_ = nullptr;
    std::map<std::string, std::uint32_t> places_;
};

// Remembers what the first field out of bounds was. Values read after that are harmless and not to
// be used: finish() refuses the whole.
class Reader {
  public:
    Incarnation around;

    [[nodiscard]] bool good() const { return error_.empty(); }
    void refuse(std::string_view fault) {
        if (good()) error_ = fault;
    }
    void refuse(const char* what, const char* why);
    void require(bool condition, const char* what, const char* why) {
        if (!condition) [[unlikely]]
            refuse(what, why);
    }

    void share(const Texts& texts);
    [[nodiscard]] std::string at(std::uint32_t place, const char* what);

    template <typename T>
    [[nodiscard]] Result<T> finish(T&& value) {
        if (!good()) return failure(std::move(error_));
        return std::forward<T>(value);
    }

  private:
    std::string error_;
    const Texts* texts_ = nullptr;
};

}  // namespace hb::proto
