// StateStore: reads and writes the files of the table of state that survive a power loss.
//
// Another process does each write ("hb-master --keep NAME"), so the loop waits for no disk. A write
// that fails is repeated, and is a trouble of this host until it has succeeded.
#pragma once

#include <functional>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "common/log/logger.hpp"
#include "common/model/host_trouble.hpp"
#include "common/model/state_table.hpp"
#include "common/runtime/background_writer.hpp"

namespace hb::master {

class StateStore {
  public:
    using OnSaved = std::function<void(const std::string& text)>;
    // `program` is hb-master.
    StateStore(runtime::EventLoop& loop, log::Logger& log, std::string program,
               std::string directory);

    [[nodiscard]] std::optional<std::string> read(StateFile file);
    // `parse` returns a Result. There is no value if the file is missing or damaged.
    template <typename Parse>
    [[nodiscard]] auto load(StateFile file, Parse parse) {
        std::optional<typename std::invoke_result_t<Parse, std::string>::value_type> value;
        if (const std::optional<std::string> text = read(file)) {
            if (auto parsed = parse(*text))
                value = std::move(*parsed);
            else
                give_up(file, parsed.error().text);
        }
        return value;
    }

    // `on_saved` replaces that of an earlier call, and also hears of earlier texts.
    void save(StateFile file, std::string text, OnSaved on_saved = {});

    [[nodiscard]] std::vector<HostTrouble> troubles() const;
    // Waits up to a second for the disk, because the groups stop just before the suite ends.
    void finish();

  private:
    struct Writing {
        std::optional<runtime::BackgroundWriter> writer;
        std::string newest;
        OnSaved on_saved;
        std::optional<std::string> failure;
    };

    void give_up(StateFile file, const std::string& why);
    [[nodiscard]] Writing& writing_of(StateFile file);
    void note_failure(StateFile file, const std::string& why);
    void try_again() noexcept;

    runtime::EventLoop& loop_;
    log::Logger& log_;
    const std::string program_;
    const std::string directory_;
    std::map<StateFile, Writing> files_;
    runtime::Timer retry_;
};

}  // namespace hb::master
