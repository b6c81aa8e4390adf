#include "daemons/hb-master/state/witness_address.hpp"

#include <fmt/format.h>

#include <utility>

#include "common/base/text.hpp"
#include "common/runtime/state_file.hpp"

namespace hb::master {

namespace {

std::string witness_address_path(const std::string& state_dir) {
    return state_dir + "/witness-address";
}

}  // namespace

WitnessAddress::WitnessAddress(runtime::EventLoop& loop, log::Logger& log,
                               const std::string& program, const std::string& state_dir)
    : text_(runtime::read_state_file(witness_address_path(state_dir))
                .value_or(std::nullopt)
                .value_or("")),
      writer_(loop, {.argv = {program, "--state-dir", state_dir, "--keep-witness-address"}},
              {.on_failed = [&log](const std::string& why) noexcept {
                  log.log(
                      Level::kWarn, "witness-address-not-kept",
                      fmt::format("the address of the witness cannot be saved to disk ({})", why));
              }}) {}

std::optional<IpAddress> WitnessAddress::of(const std::string& host) const {
    std::string_view rest = text_;
    if (take_until(rest, ' ') != host) return std::nullopt;
    return IpAddress::parse(std::string(take_until(rest, '\n')));
}

void WitnessAddress::remember(const std::string& host, const IpAddress& address) {
    const std::string text = fmt::format("{} {}\n", host, address.to_string());
    if (std::exchange(text_, text) != text) writer_.keep(text);
}

Result<void> write_witness_address(const std::string& state_dir, const std::string& text) {
    return runtime::replace_durably(witness_address_path(state_dir), text);
}

}  // namespace hb::master
