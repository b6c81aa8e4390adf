// Nftables: a session with the library of nftables. The tables that it owns end with it.
//
// The library is loaded only here. The other daemons share this program file, and neither need it
// nor pay for its memory.
#pragma once

#include <memory>
#include <string>

#include "common/base/result.hpp"

struct nft_ctx;

namespace hb::drain {

class Nftables {
  public:
    [[nodiscard]] static Result<Nftables> open();

    // All commands take effect together, or none does. Returns what they print. The error is the
    // library's first line.
    [[nodiscard]] Result<std::string> run(const std::string& commands);

  private:
    Nftables() = default;

    std::unique_ptr<nft_ctx, void (*)(nft_ctx*)> session_{nullptr, nullptr};
    int (*run_)(nft_ctx*, const char*) = nullptr;
    const char* (*take_output_)(nft_ctx*) = nullptr;
    const char* (*take_errors_)(nft_ctx*) = nullptr;
};

}  // namespace hb::drain
