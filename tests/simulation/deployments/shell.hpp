#pragma once
// Runs lines of the real `sealane` command in the simulated world. The command reads its topology
// from a real file, which is kept in a temporary directory.

#include "tests/simulation/deployments/machines.hpp"

#include <boost/json/value.hpp>

namespace sealane::simulation::deployments {

struct Reply {
    int exit_code = -1;  // -1: the command did not end
    boost::json::value json;

    [[nodiscard]] bool succeeded() const { return exit_code == 0; }
    // The exit code, and the error or the beginning of the output.
    [[nodiscard]] std::string summary() const;
};

// Returns an empty text for null.
[[nodiscard]] std::string text_of(const boost::json::value& value);

class Shell {
 public:
    explicit Shell(Machines& machines);
    Shell(const Shell&) = delete;
    Shell& operator=(const Shell&) = delete;
    ~Shell();

    // It has the topology file and the hash key.
    [[nodiscard]] const std::string& directory() const { return directory_; }
    void save_topology(const std::string& text);
    // `line` begins with "sealane". The shell adds --topology, --output=json and --yes.
    Reply run(const std::string& line, const char* host = kHeadOffice);

 private:
    Machines& machines_;
    std::string directory_;
};

}  // namespace sealane::simulation::deployments
