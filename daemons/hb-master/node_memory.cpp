#include "daemons/hb-master/node_memory.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <tuple>
#include <utility>

#include "common/base/overloaded.hpp"
#include "common/base/text.hpp"
#include "daemons/lib/shared/data/data_file.hpp"

namespace hb::master {
namespace {

constexpr std::string_view kPassedHeading = "ha-suite passed checks 1\n";

}  // namespace

NodeMemory::NodeMemory(StateStore& store, Prepared& prepared, Send send)
    : store_(store),
      generations_(prepared.store),
      nodes_(prepared.loaded.settings.nodes),
      send_(std::move(send)),
      word_on_disk_(witness_word(generations_.generations())) {
    load_data();
    load_passed_checks(prepared.loaded.settings);
    for (const StateRow& row : kStateTable)
        if (auto text = row.most_bytes > 0 ? store.read(row.file) : std::nullopt)
            texts_[row.file] = {row.file, std::move(*text)};
    if (auto history = store.load(StateFile::kFileHistory, FileHistory::parse))
        history_ = std::move(*history);
    else
        note_texts(prepared.files);
    note_texts(prepared.loaded.texts);
}

// Without the file, the node learns its records from the other nodes (D10).
void NodeMemory::load_data() {
    auto file = store_.load(StateFile::kData, [this](const std::string& text) {
        Result<ipc::DataFile> parsed = parse_data_text(text, nodes_);
        // This release writes a word here first. An earlier one takes steps without the records
        // (D5).
        if (parsed && word_on_disk_ > parsed->word)
            parsed = failure(
                "an older release of ha-suite has run on this node without updating the file");
        return parsed;
    });
    if (!file) return;
    data_.kept = std::move(file->entries);
    word_on_disk_ = file->word;
    if (word_on_disk_.number != 0) std::ignore = generations_.remember_witness(word_on_disk_);
}

// The checks that a node finds at its first start may have guarded a service under an earlier
// release.
void NodeMemory::load_passed_checks(const config::Settings& settings) {
    const std::string text = store_.read(StateFile::kPassedChecks).value_or("");
    for (const std::string_view line : split(text, '\n'))
        if (const auto question = whole_number<std::uint64_t>(line))
            passed_checks_.push_back(*question);
    if (text.starts_with(kPassedHeading)) return;
    for (const config::HealthCheck& check : settings.health)
        if (check.on_owner) passed_checks_.push_back(question_of(check));
    save_passed_checks();
}

void NodeMemory::remember_pass(const ipc::CheckPassed& news) {
    const bool was_known = std::erase(passed_checks_, news.question) > 0;
    passed_checks_.push_back(news.question);
    if (was_known) return;
    if (passed_checks_.size() > 4 * limits::kHealthChecks)
        passed_checks_.erase(passed_checks_.begin());
    save_passed_checks();
    send_(ipc::Program::kHealth, news);
}

void NodeMemory::save_passed_checks() {
    store_.save(StateFile::kPassedChecks,
                fmt::format("{}{}\n", kPassedHeading, fmt::join(passed_checks_, "\n")));
}

void NodeMemory::hear(ipc::Program from, const ipc::DaemonToMaster& message) {
    const Overloaded remember{
        [&](const ipc::RememberGeneration& m) {
            if (rank(m.peer) < nodes_.size())
                save_generations(generations_.remember(nodes_[rank(m.peer)], m.generation));
        },
        [&](const ipc::RememberPing& m) { save_generations(generations_.remember_ping(m.name)); },
        [&](const ipc::RememberRouteSerial& m) {
            save_generations(generations_.remember_route_serial(m.serial));
        },
        [&](const ipc::RememberWitness& m) { remember_word(m.word); },
        [&](const ipc::RememberData& m) { remember_data(m.file); },
        [&](const ipc::Store& m) { keep(from, m); },
        [&](const ipc::RememberChecks& m) { checks_ = m.checks; },
        [&](const ipc::CheckPassed& m) { remember_pass(m); },
        [](const auto&) {}};
    std::visit(remember, message);
}

void NodeMemory::fill(ipc::Setup& setup, ipc::Program program) const {
    const config::Settings& settings = setup.settings;
    setup.witness_word = word_on_disk_;
    setup.pings_known = std::ranges::any_of(settings.pings, [this](const config::PingNode& ping) {
        return generations_.knows_ping(ping.name);
    });
    setup.stored.directory = setup.state_dir;
    for (const auto& [file, text] : texts_)
        if (state_row(file).writer == to_string(program)) setup.stored.files.push_back(text);
    if (program == ipc::Program::kMembership) setup.data = data_;
    if (program == ipc::Program::kHealth) {
        setup.checks = checks_;
        for (const config::HealthCheck& check : settings.health)
            if (check.on_owner && !std::ranges::contains(passed_checks_, question_of(check)))
                setup.untried_checks.push_back(question_of(check));
    }
    if (program == ipc::Program::kResource) setup.route_serial = generations_.route_serial();
    if (program != ipc::Program::kComm && program != ipc::Program::kResource) return;
    for (const auto& [name, generation] : generations_.generations().peers)
        if (const auto node = settings.find_node(name); node && node != setup.self)
            setup.known_generations[*node] = generation;
}

void NodeMemory::note_texts(const config::FileSet& files) {
    const FileHistory before = history_;
    for (const config::SharedFile& file : files.files)
        history_.note(file);
    if (history_ != before) store_.save(StateFile::kFileHistory, history_.text());
}

void NodeMemory::save_generations(bool have_changed) {
    if (!have_changed) return;
    store_.save(StateFile::kGenerations, to_text(generations_.generations()),
                [this](const std::string& text) {
                    const WitnessWord word =
                        witness_word(parse_generations(text).value_or(Generations{}));
                    if (word <= word_on_disk_) return;
                    word_on_disk_ = word;
                    send_(ipc::Program::kMembership, ipc::WitnessKept{word});
                });
}

// Q2: hb-membership says the word to others only when it is on disk.
void NodeMemory::remember_word(WitnessWord word) {
    if (word <= word_on_disk_)
        return send_(ipc::Program::kMembership, ipc::WitnessKept{word_on_disk_});
    std::ignore = generations_.remember_witness(word);
    save_generations(true);
}

void NodeMemory::remember_data(ipc::DataFile file) {
    // A word that an earlier hb-membership has asked for may still be on its way into
    // `generations`, which must never be ahead of this file.
    file.word = std::max(file.word, witness_word(generations_.generations()));
    const Result<std::string> text = data_text(file, nodes_);
    if (!text) return;  // it names a node that does not exist, and is never confirmed
    data_.unfinished = file;
    store_.save(StateFile::kData, *text, [this, file, newest = *text](const std::string& saved) {
        if (saved != newest || !data_.unfinished) return;
        data_ = {.kept = file.entries, .unfinished = {}};
        word_on_disk_ = std::max(word_on_disk_, file.word);
        send_(ipc::Program::kMembership, ipc::DataKept{file});
        // Version 1 of `generations` has the word too.
        save_generations(file.word.number != 0 && generations_.remember_witness(file.word));
    });
}

void NodeMemory::keep(ipc::Program writer, const ipc::Store& news) {
    ipc::Store& newest = texts_[news.file];
    if (std::exchange(newest, news) == news) return;
    store_.save(news.file, news.text, [this, writer, &newest](const std::string& saved) {
        if (saved == newest.text && std::exchange(newest.is_awaited, false))
            send_(writer, ipc::Stored{newest.file, saved});
    });
}

}  // namespace hb::master
