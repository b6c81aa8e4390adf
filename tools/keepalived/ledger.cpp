#include "tools/keepalived/ledger.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <charconv>

namespace hb::keepalived {

namespace {

struct Extent {
    std::size_t words = 0;
    unsigned last_line = 0;
};
void measure_block(const Statement& statement, const std::string& file, Extent& extent) {
    for (const Statement& inner : statement.block) {
        extent.words += inner.words.size();
        if (inner.at.file == file) extent.last_line = std::max(extent.last_line, inner.at.line);
        measure_block(inner, file, extent);
    }
}

}  // namespace

Block block_of(const std::vector<Statement>& statements) {
    Block block;
    for (const Statement& statement : statements)
        block.push_back(&statement);
    return block;
}

std::string Ledger::word(const Statement& statement, std::size_t index) {
    if (index >= statement.words.size()) return {};
    std::vector<bool>& marks = taken_[&statement];
    marks.resize(statement.words.size());
    marks[index] = true;
    return statement.words[index];
}

void Ledger::take_words(const Statement& statement) {
    taken_[&statement].assign(statement.words.size(), true);
}

void Ledger::take_with_block(const Statement& statement) {
    take_words(statement);
    for (const Statement& inner : statement.block)
        take_with_block(inner);
}

bool Ledger::is_taken(const Statement& statement, std::size_t index) const {
    const auto marks = taken_.find(&statement);
    return marks != taken_.end() && index < marks->second.size() && marks->second[index];
}

std::optional<std::string> Ledger::option(const Statement& statement, std::string_view keyword) {
    for (std::size_t i = 1; i + 1 < statement.words.size(); ++i)
        if (statement.words[i] == keyword && !is_taken(statement, i)) {
            word(statement, i);
            return word(statement, i + 1);
        }
    return std::nullopt;
}

bool Ledger::flag(const Statement& statement, std::string_view keyword) {
    for (std::size_t i = 1; i < statement.words.size(); ++i)
        if (statement.words[i] == keyword && !is_taken(statement, i))
            return !word(statement, i).empty();
    return false;
}

std::optional<double> Ledger::number_at(const Statement& statement, std::size_t index, double least,
                                        double most) {
    const std::string text = word(statement, index);
    const char* const last = text.data() + text.size();
    double number = 0;
    const auto [end, error] = std::from_chars(text.data() + (text.starts_with('+') ? 1 : 0), last,
                                              number, std::chars_format::fixed);
    const bool is_good = error == std::errc() && number >= least && number <= most;
    if (!is_good)
        remarks_.warning(statement.at, fmt::format("{} has the value '{}', which is not a number "
                                                   "from {} to {}, so the default is used",
                                                   statement.name(), text, least, most));
    else if (end != last)
        remarks_.warning(statement.at, fmt::format("{} has the value '{}', which is read as {}",
                                                   statement.name(), text, number));
    return is_good ? std::optional(number) : std::nullopt;
}

Block Ledger::all(const Block& block, std::string_view name) {
    Block found;
    for (const Statement* statement : block)
        if (statement->name() == name) {
            word(*statement, 0);
            found.push_back(statement);
        }
    return found;
}

Block Ledger::entries(const Block& block, std::string_view name) {
    Block found;
    for (const Statement* list : all(block, name))
        for (const Statement& entry : list->block)
            if (!entry.words.empty()) found.push_back(&entry);
    return found;
}

const Statement* Ledger::setting(const Block& block, std::string_view name, Wins wins) {
    const Block found = all(block, name);
    if (found.empty()) return nullptr;
    const Statement* const winner = wins == Wins::kLast ? found.back() : found.front();
    for (const Statement* other : found)
        if (other != winner)
            leave_out(*other, Severity::kWarning,
                      fmt::format("is left out: line {} overrides it", winner->at.line));
    return winner;
}

std::string Ledger::value(const Block& block, std::string_view name) {
    const Statement* const found = setting(block, name);
    if (found == nullptr) return {};
    std::string text = word(*found, 1);
    if (text.empty()) remarks_.warning(found->at, fmt::format("{} has no value", name));
    return text;
}

std::optional<double> Ledger::number(const Block& block, std::string_view name, double least,
                                     double most) {
    const Statement* const found = setting(block, name);
    return found == nullptr ? std::nullopt : number_at(*found, 1, least, most);
}

std::optional<bool> Ledger::boolean(const Statement* statement) {
    if (statement == nullptr) return std::nullopt;
    for (const char* on : {"on", "true", "yes"})
        if (flag(*statement, on)) return true;
    for (const char* off : {"off", "false", "no"})
        if (flag(*statement, off)) return false;
    return true;
}

void Ledger::leave_out(const Statement& statement, Severity severity, std::string_view predicate) {
    take_with_block(statement);
    Extent extent{.last_line = statement.at.line};
    measure_block(statement, statement.at.file, extent);
    const std::string block =
        extent.words == 0 ? "" : fmt::format(" (with its block, up to line {})", extent.last_line);
    const std::string shown = statement.name() == "auth_pass" ? "auth_pass" : statement.written;
    remarks_.add(severity, statement.at,
                 fmt::format("'{}'{} {}", statement.words.empty() ? "{" : shown, block, predicate));
}

}  // namespace hb::keepalived
