#pragma once
// Opens pages in the user's browser.

#include <string>

namespace lockstep {

/// Starts $BROWSER or xdg-open, and does not wait for it. Returns false if it cannot be started.
bool open_browser(const std::string& url);

/// The percent-encoded file:// URL of an absolute path.
std::string file_url(const std::string& path);

}  // namespace lockstep
