#include "daemons/helpers/hb-drain/nftables.hpp"

#include <dlfcn.h>

#include <cstdint>
#include <string_view>

#include "common/base/text.hpp"

namespace hb::drain {

Result<Nftables> Nftables::open() {
    void* const library = ::dlopen("libnftables.so.1", RTLD_LAZY);
    if (library == nullptr) return failure("lacks the library of nftables (libnftables.so.1)");
    bool is_complete = true;
    const auto find = [&]<typename Function>(const char* name, Function*& function) {
        function = reinterpret_cast<Function*>(::dlsym(library, name));
        is_complete = is_complete && function != nullptr;
    };
    Nftables made;
    nft_ctx* (*begin)(std::uint32_t) = nullptr;
    void (*end)(nft_ctx*) = nullptr;
    int (*keep_output)(nft_ctx*) = nullptr;
    int (*keep_errors)(nft_ctx*) = nullptr;
    find("nft_ctx_new", begin);
    find("nft_ctx_free", end);
    find("nft_ctx_buffer_output", keep_output);
    find("nft_ctx_buffer_error", keep_errors);
    find("nft_ctx_get_output_buffer", made.take_output_);
    find("nft_ctx_get_error_buffer", made.take_errors_);
    find("nft_run_cmd_from_buffer", made.run_);
    if (!is_complete) return failure("has a library of nftables that is too old");
    made.session_ = {begin(0), end};
    if (!made.session_ || keep_output(made.session_.get()) != 0 ||
        keep_errors(made.session_.get()) != 0)
        return failure("cannot use the library of nftables");
    return made;
}

Result<std::string> Nftables::run(const std::string& commands) {
    const bool is_done = run_(session_.get(), commands.c_str()) == 0;
    std::string output = take_output_(session_.get());
    std::string_view errors = take_errors_(session_.get());
    if (is_done) return output;
    return failure(std::string(take_until(errors, '\n')));
}

}  // namespace hb::drain
