#pragma once
// The user's browser.

#include <string>

namespace lockstep {

/// Starts it with a page, by $BROWSER or xdg-open, and does not wait for it. False: there is none.
bool open_browser(const std::string& url);

/// A file of this machine, as a browser takes it.
std::string file_url(const std::string& path);

}  // namespace lockstep
