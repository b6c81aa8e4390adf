// How a daemon keeps a file of the table of state. Only the owner of a value knows its format:
// hb-master writes the text and hands it back to the same program, and never looks into it.
#pragma once

#include <algorithm>
#include <optional>
#include <string>
#include <vector>

#include "common/base/result.hpp"
#include "common/model/state_table.hpp"

namespace hb::ipc {

inline constexpr std::size_t kPathBytes = 4096;

// The whole file, in place of the one before.
struct Store {
    StateFile file{};
    std::string text;
    bool is_awaited = false;  // hb-master has yet to answer with Stored
    HB_MESSAGE(Store, store, HB_F(file), HB_F(text, Bytes{limits::kChannelBytes}), HB_F(is_awaited))
};

// This text is on disk. It may be one that an earlier life of the daemon has sent.
struct Stored {
    StateFile file{};
    std::string text;
    HB_MESSAGE(Stored, stored, HB_F(file), HB_F(text, Bytes{limits::kChannelBytes}))
};

// What a daemon finds at its start: the newest text of each of its files that exists.
struct StoredFiles {
    std::vector<Store> files;
    std::string directory = {};  // for the log

    [[nodiscard]] const Store* find(StateFile file) const {
        const auto found = std::ranges::find(files, file, &Store::file);
        return found == files.end() ? nullptr : &*found;
    }
    [[nodiscard]] std::string_view text(StateFile file) const {
        const Store* const found = find(file);
        return found == nullptr ? std::string_view() : found->text;
    }
    // There is no value if the file is missing, or if it is damaged, which `log` is told.
    template <typename Value>
    [[nodiscard]] std::optional<Value> load(StateFile file,
                                            Result<Value> (*parse)(std::string_view),
                                            const auto& log) const {
        if (find(file) == nullptr) return std::nullopt;
        Result<Value> value = parse(text(file));
        if (value) return std::move(*value);
        log(state_lost(directory, file, value.error().text));
        return std::nullopt;
    }
    HB_FIELDS(StoredFiles, HB_F(files, Most{kStateTable.size()}),
              HB_F(directory, NameOrNone{kPathBytes}))
};

}  // namespace hb::ipc
