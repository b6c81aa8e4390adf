// The parser of ha.cf from inside: one object per text. Use parse_ha_cf (parser.hpp).
//
// Directives are taken from top to bottom, each by the function that its row names.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <type_traits>
#include <vector>

#include "common/config/canonical_text.hpp"
#include "common/config/directives.hpp"
#include "common/config/lexer.hpp"
#include "common/config/parser.hpp"

namespace hb::config {

struct Statement {
    const Directive* directive = nullptr;
    Word name;
    Line rest;                // the line after the name, without blanks at either end
    std::vector<Word> words;  // of the rest; separated by blanks and commas
};

// The member of a member: of<&Settings::fencing, &Fencing::delay>(settings).
template <auto kFirst, auto... kRest>
[[nodiscard]] constexpr auto& member(auto& of) {
    if constexpr (sizeof...(kRest) == 0)
        return of.*kFirst;
    else
        return member<kRest...>(of.*kFirst);
}

class HaCfParser {
  public:
    explicit HaCfParser(std::string_view file);
    [[nodiscard]] Parsed parse(std::string_view bytes);

    // ---- what the rows name

    template <auto... kMember>
    void take_value(const Statement& s) {
        read(s, member<kMember...>(out_.settings));
    }
    template <typename Value>  // for a directive without effect
    void check_value(const Statement& s) {
        Value unused{};
        read(s, unused);
    }
    void check_word(const Statement& s) { static_cast<void>(one_word(s)); }
    void check_nothing(const Statement&) {}

    void take_nodes(const Statement& s);
    void take_auto_failback(const Statement& s);
    void take_nice_failback(const Statement& s);
    void take_crm(const Statement& s);
    void take_udpport(const Statement& s);
    void take_bcast(const Statement& s);
    void take_ucast(const Statement& s);  // and ucast6
    void take_mcast(const Statement& s);  // and mcast6
    void take_serial(const Statement& s);
    void take_baud(const Statement& s);
    void take_ping(const Statement& s);  // and ping6
    void take_ping_group(const Statement& s);
    void take_bgp_neighbors(const Statement& s);
    void take_gate_ignore(const Statement& s);
    void take_witness(const Statement& s);
    void take_respawn(const Statement& s);  // and failfast
    void take_notify(const Statement& s);
    void take_health(const Statement& s);
    void take_files(const Statement& s);
    void take_status_page(const Statement& s);
    void take_apiauth(const Statement& s);
    void take_env(const Statement& s);
    void take_monitor(const Statement& s);
    void take_provider_address(const Statement& s);
    void take_local_data(const Statement& s);
    void take_drain(const Statement& s);
    void take_agent_timeout(const Statement& s);
    void take_restarts(const Statement& s);
    void take_failback_window(const Statement& s);
    void take_stonith(const Statement& s);
    void take_stonith_host(const Statement& s);

  private:
    struct Given {
        Position at;  // of the directive's name
        std::string value;
    };

    void take_line(Line line);
    [[nodiscard]] const Directive* look_up(const Word& name);
    // May the directive stand here again? What is odd about it was said.
    [[nodiscard]] bool check_repetition(const Statement& s);
    void remember_idle(const Statement& s);
    void report_idle();
    void fill_in_defaults();
    void settle_failback();
    void settle_udpport();
    void settle_fencing();

    // Each sets `to` to the value of the line, or says what is wrong with it.
    void read(const Statement& s, Duration& to);
    void read(const Statement& s, unsigned& to);
    void read(const Statement& s, std::string& to);  // a path, or a choice
    void read(const Statement& s, bool& to);         // the first of the choices is true
    void read(const Statement& s, std::optional<bool>& to);
    template <typename Enum>
        requires std::is_enum_v<Enum>  // has an enumerator for each choice, from 1
    void read(const Statement& s, Enum& to) {
        if (const auto index = choice(s)) to = static_cast<Enum>(*index + 1);
    }

    // The only word, or an error.
    [[nodiscard]] std::optional<Word> one_word(const Statement& s);
    [[nodiscard]] std::optional<unsigned> number(const Statement& s);
    [[nodiscard]] std::optional<std::size_t> choice(const Statement& s);  // its place in words()
    [[nodiscard]] bool check_command(const Statement& s);
    // Says how the words of a `health` or `notify` line are read, where that may surprise.
    void explain_words(const Statement& s, const Line& text, bool is_command);
    void take_health_option(const Statement& s, const Word& word, HealthCheck& check);
    void add_medium(Medium medium);
    void add_ping(PingNode node);
    void broken(const Statement& s, const Position& at, std::string text);
    // Too many: said once, not for each line that follows.
    void limit(const Statement& s, const Position& at, std::string text);
    // As broken, with the directive's name in front, for texts about a value.
    void bad_value(const Statement& s, const Position& at, std::string_view text);

    Parsed out_;
    Diagnostics& diagnostics_ = out_.diagnostics;
    std::map<std::string, Given> given_;                 // the last line of each directive
    std::map<std::string, std::vector<Position>> idle_;  // accepted, not in effect
    std::optional<bool> nice_failback_;
    struct UdpPort {
        Position at;
        std::uint16_t port = 0;
    };
    std::vector<UdpPort> late_udpports_;  // lines below media that have another port
    unsigned baud_ = 19200;
    std::optional<Position> monitor_at_;  // the line for all resources
    std::vector<Statement> fence_lines_;  // read when all nodes are known
};

// The canonical text of a value; empty: none.
[[nodiscard]] std::string text_of(const Directive& d, Duration value);
[[nodiscard]] std::string text_of(const Directive& d, unsigned value);
[[nodiscard]] std::string text_of(const Directive& d, const std::string& value);
[[nodiscard]] std::string text_of(const Directive& d, bool value);
[[nodiscard]] std::string text_of(const Directive& d, std::optional<bool> value);
template <typename Enum>
    requires std::is_enum_v<Enum>
[[nodiscard]] std::string text_of(const Directive& d, Enum value) {
    return std::string(d.words().at(static_cast<std::size_t>(value) - 1));
}

// The lines of directives with a grammar of their own.
void print_nodes(const Settings& s, CanonicalText& text);
void print_media(const Settings& s, CanonicalText& text);
void print_pings(const Settings& s, CanonicalText& text);
void print_bgp_neighbors(const Settings& s, CanonicalText& text);
void print_gate_ignore(const Settings& s, CanonicalText& text);
void print_witness(const Settings& s, CanonicalText& text);
void print_respawn(const Settings& s, CanonicalText& text);
void print_notify(const Settings& s, CanonicalText& text);
void print_health(const Settings& s, CanonicalText& text);
void print_files(const Settings& s, CanonicalText& text);
void print_status_pages(const Settings& s, CanonicalText& text);
void print_apiauth(const Settings& s, CanonicalText& text);
void print_env(const Settings& s, CanonicalText& text);
void print_monitor(const Settings& s, CanonicalText& text);
void print_provider_address(const Settings& s, CanonicalText& text);
void print_local_data(const Settings& s, CanonicalText& text);
std::string auto_failback_text(const Directive& d, const Settings& s);
void print_drain(const Settings& s, CanonicalText& text);
void print_agent_timeout(const Settings& s, CanonicalText& text);
void print_restarts(const Settings& s, CanonicalText& text);
void print_failback_window(const Settings& s, CanonicalText& text);
void print_stonith_host(const Settings& s, CanonicalText& text);

[[nodiscard]] std::string shown_health_line(std::string_view line);
[[nodiscard]] std::string shown_files_line(std::string_view line);
[[nodiscard]] std::string shown_notify_line(std::string_view line);

}  // namespace hb::config
