#include "common/config/host/load.hpp"

#include <fcntl.h>
#include <fmt/format.h>
#include <string.h>
#include <sys/stat.h>
#include <sys/utsname.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>

#include "common/base/result.hpp"
#include "common/base/text.hpp"
#include "common/config/command_words.hpp"
#include "common/config/data_spec.hpp"
#include "common/config/fence_types.hpp"
#include "common/config/host/drbd_words.hpp"
#include "common/config/host/find_agent.hpp"
#include "common/config/host/mount_units.hpp"
#include "common/config/lexer.hpp"
#include "common/config/public_keys.hpp"
#include "common/config/secrets.hpp"
#include "common/config/values.hpp"
#include "common/runtime/trusted_path.hpp"

namespace hb::config {
namespace {

constexpr std::size_t kMostBytes = 1024 * 1024;  // of one file

// Whoever controls the way to ha.cf can make root run anything, so a link gives that user no more.
// But the text of a file that ha.cf names goes to programs of other users.
enum class Links : std::uint8_t { kAny, kTrusted };

class File {
  public:
    explicit File(const std::string& path, Links links = Links::kAny) : fd_(open(path, links)) {}
    [[nodiscard]] int fd() const { return fd_ ? fd_->get() : -1; }
    [[nodiscard]] std::string problem() const { return fd_ ? strerror(errno) : fd_.error().text; }

  private:
    static Result<runtime::UniqueFd> open(const std::string& path, Links links) {
        // O_NONBLOCK: a FIFO in place of a file must not hold up the start.
        constexpr int kFlags = O_RDONLY | O_CLOEXEC | O_NOCTTY | O_NONBLOCK;
        if (links == Links::kTrusted) return runtime::open_trusted(path, kFlags);
        runtime::UniqueFd fd(::open(path.c_str(), kFlags));
        if (!fd) return failure(strerror(errno));
        return fd;
    }

    Result<runtime::UniqueFd> fd_;
};

Result<struct stat> stat_of(const File& file, const std::string& path) {
    struct stat status{};
    if (file.fd() < 0 || ::fstat(file.fd(), &status) != 0)
        return failure(fmt::format("Cannot open [{}]: {}", path, file.problem()));
    if (!S_ISREG(status.st_mode)) return failure(fmt::format("[{}] is not a file", path));
    if (static_cast<std::size_t>(status.st_size) > kMostBytes)
        return failure(fmt::format("[{}] is larger than {} KiB", path, kMostBytes / 1024));
    return status;
}

// Into a buffer that never moves, so that it can be wiped completely.
Result<std::string> read_all(const File& file, const std::string& path) {
    std::string text(kMostBytes, '\0');
    std::size_t length = 0;
    while (length < text.size()) {
        const ssize_t count = ::read(file.fd(), text.data() + length, text.size() - length);
        if (count < 0 && errno == EINTR) continue;
        if (count < 0) return failure(fmt::format("Cannot read [{}]: {}", path, strerror(errno)));
        if (count == 0) break;
        length += static_cast<std::size_t>(count);
    }
    text.resize(length);
    return text;
}

Result<std::string> read_file(const std::string& path, Links links = Links::kAny) {
    const File file(path, links);
    if (const auto status = stat_of(file, path); !status) return std::unexpected(status.error());
    return read_all(file, path);
}

std::string find_own_node(const std::string& dir) {
    if (const Result<std::string> nodeinfo = read_file(dir + "/nodeinfo")) {
        std::string_view text = *nodeinfo;
        if (text.starts_with(kByteOrderMark)) text.remove_prefix(kByteOrderMark.size());
        Line line{text.substr(0, text.find_first_of("\r\n")), {}};
        const Word word = take_word(line, kBlanks);
        if (!word.text.empty()) return to_lower(word.text);
    }
    struct utsname names{};
    return ::uname(&names) == 0 ? to_lower(names.nodename) : std::string();
}

// Its text, whatever is wrong with its owner and mode: that is said.
std::optional<std::string> read_secret(const std::string& path, const Position& whole,
                                       Diagnostics& diagnostics) {
    const File file(path);
    const Result<struct stat> status = stat_of(file, path);
    if (!status) {
        diagnostics.error(whole, status.error().text);
        return std::nullopt;
    }
    if (status->st_uid != 0)
        diagnostics.error(whole, fmt::format("Bad permissions on keyfile [{}]: it belongs to "
                                             "user {}, not to root",
                                             path, status->st_uid));
    if ((status->st_mode & 077) != 0)
        diagnostics.error(whole,
                          fmt::format("Bad permissions on keyfile [{}], 600 recommended.", path));
    Result<std::string> text = read_all(file, path);
    if (text) return std::move(*text);
    diagnostics.error(whole, text.error().text);
    return std::nullopt;
}

// The files of a directory, except where the caller has a text to use instead.
struct TextSource {
    const std::string& dir;
    const FileSet& given;

    [[nodiscard]] Result<std::string> read(const std::string& name) const {
        const SharedFile* const file = given.find(name);
        if (file == nullptr) return read_file(dir + "/" + name);
        if (file->text.size() > kMostBytes)
            return failure(fmt::format("[{}] is larger than {} KiB", name, kMostBytes / 1024));
        return file->text;
    }
    [[nodiscard]] std::optional<std::string> read_key_file(const std::string& name,
                                                           Diagnostics& diagnostics) const {
        if (const SharedFile* const file = given.find(name)) return file->text;
        return read_secret(dir + "/" + name, {name, 0, 0}, diagnostics);
    }
};

ParsedKeys read_keys(const TextSource& source, FileSet& texts) {
    ParsedKeys result;
    auto text = source.read_key_file(kAuthkeysFile, result.diagnostics);
    if (!text) return result;
    texts.put({.name = kAuthkeysFile, .text = *text});
    ParsedKeys parsed = parse_authkeys(*text);
    wipe(*text);
    result.keys = std::move(parsed.keys);
    result.diagnostics.append(parsed.diagnostics);
    return result;
}

// The key that the nodes share with their witness.
std::string read_witness_key(const TextSource& source, const Position& line, FileSet& texts,
                             Diagnostics& diagnostics) {
    const std::string path = source.dir + "/" + kWitnessKeyFile;
    if (source.given.find(kWitnessKeyFile) == nullptr && ::access(path.c_str(), F_OK) != 0) {
        diagnostics.error(
            line,
            fmt::format("this node has no witness key: run 'hactl witness add' to create [{}]",
                        path));
        return {};
    }
    const Position whole{kWitnessKeyFile, 0, 0};
    auto text = source.read_key_file(kWitnessKeyFile, diagnostics);
    if (!text) return {};
    texts.put({.name = kWitnessKeyFile, .text = *text});
    std::string key = text->substr(0, text->find_first_of("\r\n"));
    wipe(*text);
    if (is_witness_key(key)) return key;
    diagnostics.error(whole, "the file does not contain a key made by 'hactl witness add'");
    wipe(key);
    return {};
}

// The file of a `stonith` line.
void read_fence_file(const Places::FenceFile& line, Settings& settings, Diagnostics& diagnostics) {
    const File file(line.path, Links::kTrusted);
    const Result<struct stat> status = stat_of(file, line.path);
    if (!status) return diagnostics.error(line.path_at, status.error().text);
    if ((status->st_mode & 0007) != 0)
        diagnostics.warning(
            line.path_at,
            fmt::format("any user can read the passwords in [{0}]. Run: chmod 600 {0}", line.path));
    Result<std::string> text = read_all(file, line.path);
    if (!text) return diagnostics.error(line.path_at, text.error().text);
    parse_fence_file(*text, line.path, line, settings, diagnostics);
    wipe(*text);
}

// The files that a part of a line names as ${file:PATH}.
void read_secrets_of(std::string_view text, const Position& at, SecretTexts& to,
                     Diagnostics& diagnostics) {
    constexpr std::size_t kMostSecretBytes = 4096;
    for (const std::string& path : split_command(text).files) {
        if (!path.starts_with('/') || to.contains(path)) continue;
        Result<std::string> read = read_file(path, Links::kTrusted);
        if (!read) {
            diagnostics.error(at, read.error().text +
                                      ". Every node needs its own copy of this file, which 'hactl "
                                      "apply' does not send");
            continue;
        }
        std::string_view secret = *read;
        if (secret.starts_with(kByteOrderMark)) secret.remove_prefix(kByteOrderMark.size());
        secret = secret.substr(0, secret.find_last_not_of("\r\n") + 1);
        if (secret.empty() || secret.size() > kMostSecretBytes || !is_plain_text(secret))
            diagnostics.error(
                at,
                fmt::format(
                    "[{}] must contain the secret as one line of UTF-8 text, 1 to {} bytes long",
                    path, kMostSecretBytes));
        else
            to[path] = secret;
        wipe(*read);
        struct stat status{};
        if (::stat(path.c_str(), &status) == 0 && (status.st_mode & S_IROTH) != 0)
            diagnostics.warning(
                at, fmt::format("any user can read the secret in {0}. Run: chmod 600 {0}", path));
    }
}

void read_secrets(Settings& settings, Diagnostics& diagnostics) {
    for (NotifyLine& line : settings.notify)
        read_secrets_of(line.command, line.position, line.secrets, diagnostics);
    for (HealthCheck& check : settings.health) {
        read_secrets_of(check.target, check.position, check.secrets, diagnostics);
        for (const std::string& variable : check.environment)
            read_secrets_of(variable, check.position, check.secrets, diagnostics);
    }
}

// The password of replication comes from the signing key, and opens the whole database.
void check_key_of_data(const Loaded& loaded, Diagnostics& diagnostics) {
    const auto key = loaded.keys.keys.find(loaded.keys.sign_with);
    if (key == loaded.keys.keys.end() || !needs_data_password(loaded.settings)) return;
    if (key->second.method == AuthMethod::kCrc)
        diagnostics.error(
            {"authkeys", 0, 0},
            fmt::format("key {} {}. The replication password is derived from this key, so an "
                        "attacker could read the replicated data. To fix this, {}",
                        key->first, why_public(key->second), kHowToGetAKey));
}

}  // namespace

void wipe(Loaded& loaded) {
    wipe(loaded.keys);
    wipe(loaded.texts);
}

bool LoadedKeys::ok() const {
    return no_errors(diagnostics);
}

std::string own_node_name(const std::string& dir, std::string_view given) {
    return given.empty() ? find_own_node(dir) : to_lower(given);
}

Loaded load_directory(const std::string& dir, std::string_view own_node, const GivenTexts& given) {
    const FileSet none;
    const TextSource source{dir, given.files != nullptr ? *given.files : none};
    Loaded result;
    result.own_node = own_node_name(dir, own_node);
    Diagnostics diagnostics;
    if (const Result<std::string> text = source.read("ha.cf")) {
        result.texts.put({.name = "ha.cf", .text = *text});
        Parsed parsed = parse_ha_cf(*text);
        if (parsed.places.fence_file && !given.is_checkout)
            read_fence_file(*parsed.places.fence_file, parsed.settings, parsed.diagnostics);
        if (!given.is_checkout) read_secrets(parsed.settings, parsed.diagnostics);
        validate(parsed.settings, parsed.places, result.own_node, parsed.diagnostics);
        diagnostics.append(parsed.diagnostics);
        result.settings = std::move(parsed.settings);
        result.places = std::move(parsed.places);
        result.self = result.settings.find_node(result.own_node);
    } else {
        diagnostics.error(
            {"ha.cf", 0, 0},
            text.error().text + "; there is a sample file in /usr/share/doc/ha-suite/examples");
    }
    if (const Result<std::string> text =
            given.lacks_haresources ? failure("it is not installed") : source.read("haresources")) {
        result.texts.put({.name = "haresources", .text = *text});
        parse_haresources(*text, result.settings, diagnostics, "haresources",
                          [&](Settings& parsed) {
                              const AgentDirectories directories = agent_directories(dir);
                              choose_built_in_drbd(parsed, directories);
                              read_mount_files(parsed, directories);
                              read_mount_units(parsed, directories);
                          });
    } else {
        diagnostics.error({"haresources", 0, 0}, text.error().text);
    }
    if (given.groups != nullptr) result.settings.groups = *given.groups;
    if (given.is_checkout) {
        diagnostics.note({kAuthkeysFile, 0, 0},
                         "this machine is no node, so the keys and other secrets are not checked");
        result.diagnostics = diagnostics.sorted();
        return result;
    }
    ParsedKeys keys = read_keys(source, result.texts);
    diagnostics.append(keys.diagnostics);
    result.keys = std::move(keys.keys);
    check_key_of_data(result, diagnostics);
    if (result.settings.witness)
        result.keys.witness =
            read_witness_key(source, result.settings.witness->position, result.texts, diagnostics);
    result.diagnostics = diagnostics.sorted();
    return result;
}

LoadedKeys load_authkeys(const std::string& dir) {
    FileSet texts;
    ParsedKeys keys = read_keys({dir, FileSet{}}, texts);
    wipe(texts);
    return {std::move(keys.keys), keys.diagnostics.sorted()};
}

}  // namespace hb::config
