#include "daemons/guards/hb-health/http_checks.hpp"

#include <fmt/format.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <chrono>
#include <cstring>
#include <utility>

#include "common/config/check_target.hpp"
#include "common/config/command_words.hpp"
#include "common/runtime/system_clock.hpp"
#include "daemons/guards/hb-health/answers.hpp"

namespace hb::health {

namespace {

// A shorter body is read to its end, so that the server logs no broken connection.
constexpr std::size_t kEnoughBody = std::size_t{64} * 1024;
constexpr long kBundleSeconds = 60;  // until the bundle of authorities is read again
constexpr long kHttpVersion = CURL_HTTP_VERSION_1_1;  // older headers make it an enumerator
constexpr const char* kNoText = nullptr;

// OpenSSL's X509_V_ERR_* for an issuer that is not in the store.
constexpr std::array kUnknownIssuer = {2L, 18L, 19L, 20L, 21L};

}  // namespace

class HttpChecks::Transfer final : public RunningCheck {
  public:
    Transfer(HttpChecks& all, const config::HealthCheck& check, Made made)
        : curl_(all.curl_),
          multi_(all.multi_),
          made_(std::move(made)),
          statuses_(check.statuses),
          search_(config::unquoted(check.word)),
          easy_(multi_ != nullptr ? curl_.easy_init() : nullptr) {
        if (easy_ == nullptr) {
            made_({multi_ == nullptr ? all.problem_ : "libcurl is out of memory", false});
            return;
        }
        set_request(check);
        set_manners(check);
        if (check.kind == config::CheckKind::kHttps) set_trust(check);
        begin();
    }
    ~Transfer() override {
        if (easy_ == nullptr) return;
        curl_.multi_remove_handle(multi_, easy_);
        curl_.easy_cleanup(easy_);
        curl_.slist_free_all(headers_);
        curl_.slist_free_all(connect_to_);
    }
    Transfer(const Transfer&) = delete;
    Transfer& operator=(const Transfer&) = delete;

    void ended(CURLcode code) {
        const auto verdict = info<long>(CURLINFO_SSL_VERIFYRESULT);
        if (code == CURLE_PEER_FAILED_VERIFICATION && !untried_bundle_.empty() &&
            std::ranges::contains(kUnknownIssuer, verdict))
            return try_bundle();
        if (!is_whole(code)) return made_({.problem = transfer_problem(code)});
        made_({.problem = answer_problem(), .http_status = static_cast<std::uint32_t>(status())});
    }

    [[nodiscard]] CheckResult overdue() const override {
        if (easy_ == nullptr || status() < kLeastFinalStatus) return RunningCheck::overdue();
        const std::string problem = answer_problem();
        return {.problem = problem.empty() ? "timed out while reading the response" : problem};
    }

  private:
    static constexpr long kLeastFinalStatus = 200;

    template <typename Value>
    void set(CURLoption option, Value value) {
        if (const CURLcode code = curl_.easy_setopt(easy_, option, value); code != CURLE_OK)
            refused_ = code;
    }
    template <typename Value>
    [[nodiscard]] Value info(CURLINFO which) const {
        Value value{};
        curl_.easy_getinfo(easy_, which, &value);
        return value;
    }
    [[nodiscard]] long status() const { return info<long>(CURLINFO_RESPONSE_CODE); }

    // TLS takes the name of the server from the URL, so there the address is given beside it.
    void set_request(const config::HealthCheck& check) {
        const config::CheckedServer server = config::server_of(check).value();
        const bool is_https = check.kind == config::CheckKind::kHttps;
        const std::string name = check.host.empty() ? server.host() : check.host;
        const std::string port = server.names_port ? fmt::format(":{}", server.port) : "";
        set(CURLOPT_URL, (is_https ? "https://" + name + port + server.rest
                                   : "http://" + server.host() + port + server.rest)
                             .c_str());
        headers_ = curl_.slist_append(headers_, "Connection: close");
        if (!check.host.empty() && is_https) {
            connect_to_ = curl_.slist_append(nullptr, ("::" + server.endpoint()).c_str());
            set(CURLOPT_CONNECT_TO, connect_to_);
        } else if (!check.host.empty()) {
            headers_ = curl_.slist_append(headers_, ("Host: " + name + port).c_str());
        }
        set(CURLOPT_HTTPHEADER, headers_);
        set(CURLOPT_USERAGENT, "ha-suite");
        set(CURLOPT_HTTP_VERSION, kHttpVersion);
        set(CURLOPT_PATH_AS_IS, 1L);
    }

    void set_manners(const config::HealthCheck& check) {
        set(CURLOPT_PROXY, check.proxy.c_str());  // empty: none, whatever the environment says
        set(CURLOPT_NOPROXY, "");
        set(CURLOPT_NOSIGNAL, 1L);
        set(CURLOPT_FRESH_CONNECT, 1L);
        set(CURLOPT_FORBID_REUSE, 1L);
        set(CURLOPT_ERRORBUFFER, error_.data());
        set(CURLOPT_PRIVATE, this);
        set(CURLOPT_WRITEDATA, this);
        set(CURLOPT_WRITEFUNCTION, &on_body);
    }

    // The system's trust store is a directory, a bundle, or both. To parse the bundle would stop
    // the loop for tens of milliseconds at every check, and libcurl caches it only if it is used
    // alone. So the directory comes first, where only the issuer's file is read.
    void set_trust(const config::HealthCheck& check) {
        set(CURLOPT_SSL_SESSIONID_CACHE, 0L);  // a resumed session would show no certificate
        const char* bundle = nullptr;
        bool has_directory = false;
#if CURL_AT_LEAST_VERSION(7, 87, 0)
        // The host may have an older libcurl, which refuses all this. That only costs time.
        bundle = info<const char*>(CURLINFO_CAINFO);
        has_directory = info<const char*>(CURLINFO_CAPATH) != nullptr;
        curl_.easy_setopt(easy_, CURLOPT_CA_CACHE_TIMEOUT, kBundleSeconds);
#endif
        if (check.unverified) {
            set(CURLOPT_SSL_VERIFYPEER, 0L);
            set(CURLOPT_SSL_VERIFYHOST, 0L);
        } else if (has_directory && bundle != nullptr && ::access(bundle, R_OK) == 0) {
            untried_bundle_ = bundle;
        }
        if (check.unverified || has_directory) set(CURLOPT_CAINFO, kNoText);
    }

    void try_bundle() {
        curl_.multi_remove_handle(multi_, easy_);
        set(CURLOPT_CAPATH, kNoText);
        set(CURLOPT_CAINFO, std::exchange(untried_bundle_, {}).c_str());
        begin();
    }

    void begin() {
        if (refused_ != CURLE_OK)
            made_(
                {fmt::format("libcurl cannot send the request: {}", curl_.easy_strerror(refused_)),
                 false});
        else if (curl_.multi_add_handle(multi_, easy_) != CURLM_OK)
            made_({"libcurl cannot start another request", false});
    }

    static std::size_t on_body(char* bytes, std::size_t /*one*/, std::size_t size,
                               void* transfer) noexcept {
        Transfer& self = *static_cast<Transfer*>(transfer);
        self.search_.take({bytes, size});
        self.body_bytes_ += size;
        self.has_enough_ = self.body_bytes_ > kEnoughBody &&
                           (self.search_.is_found() || !is_accepted(self.status(), self.statuses_));
        return self.has_enough_ ? 0 : size;
    }

    // Simple servers end a body without a length by dropping the connection, also under TLS.
    [[nodiscard]] bool is_whole(CURLcode code) const {
        return code == CURLE_OK || has_enough_ ||
               (code == CURLE_RECV_ERROR && status() >= kLeastFinalStatus &&
                info<curl_off_t>(CURLINFO_CONTENT_LENGTH_DOWNLOAD_T) < 0);
    }

    [[nodiscard]] std::string answer_problem() const {
        if (!is_accepted(status(), statuses_)) return fmt::format("HTTP status {}", status());
        if (search_.is_found()) return {};
        return fmt::format("the response does not contain '{}'", search_.word());
    }

    [[nodiscard]] std::string transfer_problem(CURLcode code) const {
        const auto error = static_cast<int>(info<long>(CURLINFO_OS_ERRNO));
        if (code == CURLE_COULDNT_CONNECT && error != 0) return std::strerror(error);
        if (code == CURLE_UNSUPPORTED_PROTOCOL || code == CURLE_GOT_NOTHING)
            return "the response is not valid HTTP";
        // The details of that error would show the path, which may be a secret.
        const bool has_details = error_.front() != '\0' && code != CURLE_URL_MALFORMAT;
        const char* const text = has_details ? error_.data() : curl_.easy_strerror(code);
        return code == CURLE_SSL_CONNECT_ERROR ? fmt::format("TLS: {}", text) : text;
    }

    const CurlLibrary& curl_;
    CURLM* multi_;
    Made made_;
    std::vector<config::StatusRange> statuses_;
    WordSearch search_;
    CURL* easy_;
    curl_slist* headers_ = nullptr;
    curl_slist* connect_to_ = nullptr;
    CURLcode refused_ = CURLE_OK;  // for an option
    std::string untried_bundle_;
    std::size_t body_bytes_ = 0;
    bool has_enough_ = false;
    std::array<char, CURL_ERROR_SIZE> error_{};
};

HttpChecks::HttpChecks(runtime::EventLoop& loop)
    : sockets_(loop,
               [this](int socket, runtime::Readiness ready) {
                   act(socket, (ready.readable ? CURL_CSELECT_IN : 0) |
                                   (ready.writable ? CURL_CSELECT_OUT : 0));
               }),
      timer_(loop, [this]() noexcept { act(CURL_SOCKET_TIMEOUT, 0); }) {}

HttpChecks::~HttpChecks() {
    if (multi_ != nullptr) curl_.multi_cleanup(multi_);
}

void HttpChecks::prepare() {
    if (multi_ != nullptr) return;
    const Result<CurlLibrary> loaded = load_curl();
    problem_ = loaded ? "libcurl is out of memory" : loaded.error().text;
    if (!loaded) return;
    curl_ = *loaded;
    multi_ = curl_.multi_init();
    if (multi_ == nullptr) return;
    curl_.multi_setopt(multi_, CURLMOPT_SOCKETFUNCTION, &on_socket);
    curl_.multi_setopt(multi_, CURLMOPT_SOCKETDATA, this);
    curl_.multi_setopt(multi_, CURLMOPT_TIMERFUNCTION, &on_timer);
    curl_.multi_setopt(multi_, CURLMOPT_TIMERDATA, this);
}

std::unique_ptr<RunningCheck> HttpChecks::start(const config::HealthCheck& check, Made made) {
    prepare();
    return std::make_unique<Transfer>(*this, check, std::move(made));
}

int HttpChecks::on_socket(CURL*, curl_socket_t socket, int what, void* self, void*) noexcept {
    static_cast<HttpChecks*>(self)->sockets_.watch(
        socket, what == CURL_POLL_IN || what == CURL_POLL_INOUT,
        what == CURL_POLL_OUT || what == CURL_POLL_INOUT);
    return 0;
}

int HttpChecks::on_timer(CURLM*, long milliseconds, void* self) noexcept {
    static_cast<HttpChecks*>(self)->timer_.arm(
        milliseconds < 0 ? kForever : runtime::now() + std::chrono::milliseconds(milliseconds));
    return 0;
}

void HttpChecks::act(curl_socket_t socket, int events) {
    int left = 0;
    curl_.multi_socket_action(multi_, socket, events, &left);
    while (const CURLMsg* const message = curl_.multi_info_read(multi_, &left)) {
        if (message->msg != CURLMSG_DONE) continue;
        void* transfer = nullptr;
        curl_.easy_getinfo(message->easy_handle, CURLINFO_PRIVATE, &transfer);
        static_cast<Transfer*>(transfer)->ended(message->data.result);
    }
}

}  // namespace hb::health
