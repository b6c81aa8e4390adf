// A directory that only this user sees, gone with its object.
#pragma once

#include <stdlib.h>
#include <unistd.h>

#include <filesystem>
#include <string>

namespace hb::hactl {

class PrivateDirectory {
  public:
    PrivateDirectory() {
        if (::geteuid() != 0) path_ = "/tmp/hactl-XXXXXX";
        if (::mkdtemp(path_.data()) == nullptr) path_.clear();
    }
    ~PrivateDirectory() {
        std::error_code ignored;
        if (!path_.empty()) std::filesystem::remove_all(path_, ignored);
    }
    PrivateDirectory(const PrivateDirectory&) = delete;
    PrivateDirectory& operator=(const PrivateDirectory&) = delete;
    [[nodiscard]] const std::string& path() const { return path_; }  // empty: it cannot be made

  private:
    std::string path_ = "/run/hactl-XXXXXX";
};

}  // namespace hb::hactl
