// The ledger marks each word of a keepalived.conf that the import takes. Whoever takes a word has
// to carry its meaning over or make a remark on it; report_rest() (keywords.hpp) reports all other
// words. So a word that no code knows cannot be lost silently. Pure.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <unordered_map>
#include <vector>

#include "tools/keepalived/conf_tree.hpp"
#include "tools/keepalived/remarks.hpp"

namespace hb::keepalived {

using Block = std::vector<const Statement*>;
[[nodiscard]] Block block_of(const std::vector<Statement>& statements);

class Ledger {
  public:
    explicit Ledger(Remarks& remarks) : remarks_(remarks) {}

    [[nodiscard]] Remarks& remarks() const { return remarks_; }

    // Takes the word at that place. It is empty if the statement has none there.
    std::string word(const Statement& statement, std::size_t index);
    void take_words(const Statement& statement);
    void take_with_block(const Statement& statement);
    // Takes `keyword` and the word behind it, anywhere behind the name: "dev eth0".
    std::optional<std::string> option(const Statement& statement, std::string_view keyword);
    bool flag(const Statement& statement, std::string_view keyword);
    // Reports a word that is not a number of this range.
    std::optional<double> number_at(const Statement& statement, std::size_t index, double least,
                                    double most);

    // The following take the names of the statements that they find.
    Block all(const Block& block, std::string_view name);
    // The statements in all blocks of that name: keepalived joins them.
    Block entries(const Block& block, std::string_view name);
    // Of several statements keepalived obeys mostly the last one. The others are reported.
    enum class Wins : std::uint8_t { kLast, kFirst };
    const Statement* setting(const Block& block, std::string_view name, Wins wins = Wins::kLast);
    std::string value(const Block& block, std::string_view name);
    std::optional<double> number(const Block& block, std::string_view name, double least,
                                 double most);
    // The name alone means "on".
    std::optional<bool> boolean(const Statement* statement);

    // Takes a statement with its block, and reports it as `"STATEMENT" PREDICATE`.
    void leave_out(const Statement& statement, Severity severity, std::string_view predicate);

    [[nodiscard]] bool is_taken(const Statement& statement, std::size_t index) const;

  private:
    Remarks& remarks_;
    std::unordered_map<const Statement*, std::vector<bool>> taken_;
};

}  // namespace hb::keepalived
