#include "daemons/guards/hb-health/curl_library.hpp"

#include <dlfcn.h>
#include <fmt/format.h>

namespace hb::health {

Result<CurlLibrary> load_curl() {
    void* const library = ::dlopen("libcurl.so.4", RTLD_NOW | RTLD_LOCAL);
    if (library == nullptr) return failure(fmt::format("libcurl is missing: {}", ::dlerror()));
    const char* missing = nullptr;
    const auto find = [&]<typename Function>(Function& function, const char* name) {
        function = reinterpret_cast<Function>(::dlsym(library, name));
        if (function == nullptr) missing = name;
    };
    CurlLibrary curl{};
    find(curl.global_init, "curl_global_init");
    find(curl.easy_init, "curl_easy_init");
    find(curl.easy_cleanup, "curl_easy_cleanup");
    find(curl.easy_setopt, "curl_easy_setopt");
    find(curl.easy_getinfo, "curl_easy_getinfo");
    find(curl.easy_strerror, "curl_easy_strerror");
    find(curl.multi_init, "curl_multi_init");
    find(curl.multi_cleanup, "curl_multi_cleanup");
    find(curl.multi_setopt, "curl_multi_setopt");
    find(curl.multi_add_handle, "curl_multi_add_handle");
    find(curl.multi_remove_handle, "curl_multi_remove_handle");
    find(curl.multi_socket_action, "curl_multi_socket_action");
    find(curl.multi_info_read, "curl_multi_info_read");
    find(curl.slist_append, "curl_slist_append");
    find(curl.slist_free_all, "curl_slist_free_all");
    if (missing != nullptr) return failure(fmt::format("libcurl has no function {}", missing));
    if (const CURLcode code = curl.global_init(CURL_GLOBAL_DEFAULT); code != CURLE_OK)
        return failure(fmt::format("libcurl cannot be initialised: {}", curl.easy_strerror(code)));
    return curl;
}

}  // namespace hb::health
