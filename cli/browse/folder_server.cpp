// Boost.Beast is slow to compile, so the header does not include it.
#include "cli/browse/folder_server.hpp"

#include <fmt/core.h>

#include <algorithm>
#include <boost/asio/io_context.hpp>
#include <boost/asio/ip/tcp.hpp>
#include <boost/asio/signal_set.hpp>
#include <boost/beast/core/flat_buffer.hpp>
#include <boost/beast/core/tcp_stream.hpp>
#include <boost/beast/http/empty_body.hpp>
#include <boost/beast/http/read.hpp>
#include <boost/beast/http/string_body.hpp>
#include <boost/beast/http/write.hpp>
#include <chrono>
#include <csignal>
#include <filesystem>
#include <fstream>
#include <sstream>
#include <vector>

#include "cli_pages.hpp"
#include "formats/text/percent_encoding.hpp"
#include "reports/html/template.hpp"

namespace lockstep {
namespace {

namespace asio = boost::asio;
namespace beast = boost::beast;
namespace fs = std::filesystem;
namespace http = boost::beast::http;
using asio::ip::tcp;
using Request = http::request<http::empty_body>;
using Response = http::response<http::string_body>;

/// Every part of the path is a plain name: not hidden, not "..", of no other sort of separator.
bool plain_names(const std::string& path) {
  if (path.find('\0') != std::string::npos || path.find('\\') != std::string::npos) return false;
  std::istringstream parts(path);
  for (std::string part; std::getline(parts, part, '/');) {
    if (part.starts_with('.')) return false;
  }
  return true;
}

/// Is it in the folder once all links are followed?
bool inside(const fs::path& folder, const fs::path& file) {
  std::error_code problem;
  const fs::path root = fs::canonical(folder, problem);
  if (problem) return false;
  const fs::path real = fs::canonical(file, problem);
  if (problem) return false;
  return std::mismatch(root.begin(), root.end(), real.begin(), real.end()).first == root.end();
}

std::string type_of(const fs::path& file) {
  const std::string ending = file.extension().string();
  if (ending == ".html") return "text/html; charset=utf-8";
  if (ending == ".json") return "application/json";
  if (ending == ".svg") return "image/svg+xml";
  if (ending == ".png") return "image/png";
  if (ending == ".pb") return "application/octet-stream";
  return "text/plain; charset=utf-8";
}

std::string list_of(const fs::path& folder, const std::string& path) {
  std::vector<std::string> names;
  std::error_code problem;
  for (const auto& entry : fs::directory_iterator(folder, problem)) {
    std::string name = entry.path().filename().string();
    if (name.starts_with('.')) continue;
    if (entry.is_directory(problem)) name += '/';
    names.push_back(std::move(name));
  }
  std::sort(names.begin(), names.end());
  std::vector<reports::TemplateData> entries;
  for (const std::string& name : names)
    entries.push_back({{"link", percent_encoded(name, "/")}, {"name", name}});
  return reports::render_template(page_files::folder_listing_html,
                                  {{"path", path}, {"entries", entries}});
}

Response response_to(const Request& request, const std::string& folder, const std::string& host) {
  Response response;
  response.version(request.version());
  response.set(http::field::cache_control, "no-store");
  response.set("X-Content-Type-Options", "nosniff");
  response.set("Cross-Origin-Resource-Policy", "same-origin");
  response.keep_alive(request.keep_alive());
  const auto asked = std::string(request[http::field::host]);
  const std::string port = host.substr(host.find(':'));
  Served served{405, "text/plain; charset=utf-8", "Method not allowed. Use GET or HEAD.\n"};
  if (asked != host && asked != "localhost" + port) {
    served = {403, served.type, "Invalid Host header. Open http://" + host + "/ instead.\n"};
  } else if (request.method() == http::verb::get || request.method() == http::verb::head) {
    served = serve(folder, std::string(request.target()));
  }
  response.result(served.status);
  response.set(http::field::content_type, served.type);
  if (!served.location.empty()) response.set(http::field::location, served.location);
  response.body() = std::move(served.body);
  response.prepare_payload();
  if (request.method() == http::verb::head) response.body().clear();
  return response;
}

/// To what is no request, has a head beyond Beast's 8 KB, or has a body.
Response refusal() {
  Response response(http::status::bad_request, 11);
  response.set(http::field::content_type, "text/plain; charset=utf-8");
  response.keep_alive(false);
  response.body() = "Invalid request. Use GET or HEAD, with no body and at most 8 KB of headers.\n";
  response.prepare_payload();
  return response;
}

/// One connection: request, answer, and again, until the other side goes or says nothing more.
class Session : public std::enable_shared_from_this<Session> {
 public:
  Session(tcp::socket socket, std::string folder, std::string host)
      : stream_(std::move(socket)), folder_(std::move(folder)), host_(std::move(host)) {}

  void read() {
    request_ = {};
    response_ = {};
    stream_.expires_after(timeout);
    http::async_read(stream_, buffer_, request_,
                     [self = shared_from_this()](beast::error_code error, std::size_t) {
                       self->on_read(error);
                     });
  }

 private:
  static constexpr std::chrono::seconds timeout{30};
  /// A large response gets extra time, because the client may be behind a slow SSH tunnel.
  static constexpr std::size_t min_bytes_per_second = 10'000;

  void on_read(beast::error_code error) {
    if (!error) return write(response_to(request_, folder_, host_));
    const bool is_http_error =
        error.category() == make_error_code(http::error::bad_method).category();
    const bool client_left =
        error == http::error::end_of_stream || error == http::error::partial_message;
    if (is_http_error && !client_left) write(refusal());
  }

  void write(Response response) {
    response_ = std::move(response);
    stream_.expires_after(timeout +
                          std::chrono::seconds(response_.body().size() / min_bytes_per_second));
    http::async_write(stream_, response_,
                      [self = shared_from_this()](beast::error_code error, std::size_t) {
                        if (!error && self->response_.keep_alive()) self->read();
                      });
  }

  beast::tcp_stream stream_;
  std::string folder_;
  std::string host_;
  beast::flat_buffer buffer_;
  Request request_;
  Response response_;
};

}  // namespace

Served serve(const std::string& folder, const std::string& target) {
  const std::string raw = target.substr(0, target.find_first_of("?#"));
  const std::string path = percent_decoded(raw);
  if (!raw.starts_with('/')) return {400, "text/plain; charset=utf-8", "Invalid path.\n"};
  const Served absent{404, "text/plain; charset=utf-8", "File not found.\n"};
  if (!plain_names(path)) return absent;
  fs::path file = fs::path(folder) / path.substr(1);
  if (!inside(folder, file)) return absent;
  std::error_code problem;
  if (fs::is_directory(file, problem)) {
    if (!path.ends_with('/')) {  // without it, the links of its page would lead beside the folder
      return {302, absent.type, "", "." + raw.substr(raw.rfind('/')) + "/"};
    }
    const fs::path index = file / "index.html";
    if (!fs::exists(index, problem)) return {200, "text/html; charset=utf-8", list_of(file, path)};
    if (!inside(folder, index)) return absent;
    file = index;
  }
  if (!fs::is_regular_file(file, problem)) return absent;
  std::ifstream stream(file, std::ios::binary);
  if (!stream) return absent;
  const std::uintmax_t size = fs::file_size(file, problem);
  if (problem) return absent;
  std::string content(size, '\0');
  stream.read(content.data(), static_cast<std::streamsize>(size));
  content.resize(static_cast<std::size_t>(stream.gcount()));
  return {200, type_of(file), std::move(content)};
}

struct FolderServer::Open {
  Open(std::string folder_, tcp::endpoint at)
      : folder(std::move(folder_)), acceptor(context, at), signals(context, SIGINT, SIGTERM) {}

  void accept() {
    acceptor.async_accept([this](beast::error_code error, tcp::socket socket) {
      if (!error) std::make_shared<Session>(std::move(socket), folder, host())->read();
      if (acceptor.is_open()) accept();
    });
  }
  std::string host() const { return fmt::format("127.0.0.1:{}", acceptor.local_endpoint().port()); }

  std::string folder;
  asio::io_context context{1};
  tcp::acceptor acceptor;
  asio::signal_set signals;
};

FolderServer::FolderServer(std::unique_ptr<Open> open) : open_(std::move(open)) {}
FolderServer::FolderServer(FolderServer&&) noexcept = default;
FolderServer::~FolderServer() = default;

Checked<FolderServer> FolderServer::listen(const std::string& folder, std::uint16_t port) {
  try {
    const tcp::endpoint here(asio::ip::address_v4::loopback(), port);
    return FolderServer(std::make_unique<Open>(folder, here));
  } catch (const boost::system::system_error& error) {
    return complain({ExitCode::usage,
                     fmt::format("cannot listen on port {}: {}", port, error.code().message()),
                     fmt::format("--port {}", port),
                     {},
                     "omit --port to use any free port"});
  }
}

std::string FolderServer::url() const {
  return "http://" + open_->host() + "/";
}

void FolderServer::run() {
  open_->signals.async_wait([this](beast::error_code error, int) {
    if (!error) open_->context.stop();
  });
  open_->accept();
  open_->context.run();
}

void FolderServer::stop() {
  open_->context.stop();
}

}  // namespace lockstep
