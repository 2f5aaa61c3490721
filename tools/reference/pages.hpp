#pragma once
// The generated pages of docs/reference/.

#include <vector>

#include "cli/output/folder.hpp"

namespace lockstep::reference {

/// Their names are relative to the reference's directory.
std::vector<OutputFile> all_pages();

std::vector<OutputFile> command_pages();
std::vector<OutputFile> catalog_pages();
OutputFile file_formats_page();

}  // namespace lockstep::reference
