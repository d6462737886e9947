#include "topology/drill/report_files.hpp"

#include "topology/drill/report.hpp"

#include <cstdlib>
#include <filesystem>
#include <fstream>

namespace sealane::topology {

Status write_report(const std::string& directory, const DrillResult& result) {
    std::error_code failure;
    std::filesystem::create_directories(directory, failure);
    if (failure)
        return fail(ErrorCode::kIo, "cannot create " + directory + ": " + failure.message());
    for (const auto& [name, text] :
         {std::pair{"report.json", report_json(result)},
          std::pair{"report.html", report_html(result)}}) {
        std::ofstream file(directory + "/" + name);
        file << text;
        file.close();
        if (!file) return fail(ErrorCode::kIo, "cannot write " + directory + "/" + name);
    }
    return {};
}

std::string drills_home() {
    const char* home = std::getenv("HOME");
    return std::string(home != nullptr ? home : "/tmp") + "/.sealane/drills";
}

}  // namespace sealane::topology
