#include "daemons/agents/hb-agent/source_memory.hpp"

#include <fmt/format.h>
#include <sys/stat.h>
#include <unistd.h>

#include <cerrno>
#include <cstdio>
#include <filesystem>
#include <fstream>

#include "common/runtime/state_file.hpp"
#include "daemons/agents/hb-agent/marker.hpp"
#include "daemons/agents/hb-agent/source_routes.hpp"

namespace hb::agent {

namespace {

constexpr const char* kNew = ".new";
constexpr std::string_view kLeft = "left ";
constexpr std::size_t kMostRoutes = 4096;

std::optional<unsigned> digit_of(char c) {
    if (c >= '0' && c <= '9') return static_cast<unsigned>(c - '0');
    if (c >= 'a' && c <= 'f') return static_cast<unsigned>(c - 'a' + 10);
    return std::nullopt;
}

std::string hex_of(std::string_view bytes) {
    std::string text;
    for (const char c : bytes)
        text += fmt::format("{:02x}", static_cast<unsigned char>(c));
    return text;
}

std::optional<std::string> bytes_of(std::string_view hex) {
    std::string bytes;
    for (std::size_t i = 0; i + 1 < hex.size(); i += 2) {
        const auto high = digit_of(hex[i]);
        const auto low = digit_of(hex[i + 1]);
        if (!high || !low) return std::nullopt;
        bytes += static_cast<char>(*high << 4 | *low);
    }
    return bytes;
}

}  // namespace

SourceMemory::SourceMemory(const Call& call, const KernelTable& kernel)
    : kernel_(kernel), path_(marker_path(kSourceAgent, call)) {}

SourceMemo SourceMemory::read() const {
    return read_file(path_);
}

SourceRoutes SourceMemory::of_others() const {
    SourceRoutes all;
    const std::filesystem::path own(path_);
    std::error_code error;
    for (const auto& entry : std::filesystem::directory_iterator(own.parent_path(), error)) {
        const std::string name = entry.path().filename().string();
        if (!name.starts_with(std::string(kSourceAgent) + "-") || name.ends_with(kNew)) continue;
        if (entry.path() == own) continue;
        for (SourceRoute& route : read_file(entry.path()).changed)
            all.push_back(std::move(route));
    }
    return all;
}

SourceMemo SourceMemory::read_file(const std::string& path) const {
    SourceMemo memo;
    std::ifstream file(path);
    std::size_t lines = 0;
    for (std::string line; std::getline(file, line) && lines < kMostRoutes; lines++) {
        const bool left = line.starts_with(kLeft);
        const auto message = bytes_of(std::string_view(line).substr(left ? kLeft.size() : 0));
        if (!message) continue;
        if (auto route = parse_source_route(*message, kernel_))
            (left ? memo.left : memo.changed).push_back(std::move(*route));
    }
    return memo;
}

Result<void> SourceMemory::write(const SourceMemo& memo) const {
    std::string text;
    for (const SourceRoute& route : memo.changed)
        text += hex_of(route.message) + '\n';
    for (const SourceRoute& route : memo.left)
        text += std::string(kLeft) + hex_of(route.message) + '\n';
    if (!text.empty() && !make_marker_directory()) return errno_failure(path_);
    return runtime::replace_state_file(path_, text);
}

}  // namespace hb::agent
