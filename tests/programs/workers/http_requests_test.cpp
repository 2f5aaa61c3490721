// The HTTP interface of the resource, tested with bytes in memory.

#include <gtest/gtest.h>

#include <initializer_list>
#include <optional>
#include <stdexcept>
#include <string>

#include "programs/workers/http_resource.hpp"

namespace lockstep::workers {
namespace {

class HttpRequests : public testing::Test {
 protected:
  /// Adds bytes to the connection, and returns the next request to the resource, if there is one.
  std::optional<ResourceRequest> send(const std::string& bytes) {
    unread_ += bytes;
    const Frame frame = codec_.take(unread_);
    if (!frame) return std::nullopt;
    return *content_of<ResourceRequest>(frame);
  }
  /// The same, for bytes that must complete a request.
  ResourceRequest request_of(const std::string& bytes) {
    const std::optional<ResourceRequest> request = send(bytes);
    if (!request) throw std::runtime_error("no request was sent for " + bytes);
    return *request;
  }
  std::string respond(const ResourceAnswer& answer = {}) {
    return codec_.bytes_of(make_frame(answer));
  }
  /// Answers the oldest request, and returns the status code of the response.
  int status() { return std::stoi(respond().substr(std::string("HTTP/1.1 ").size())); }
  bool is_closed() const { return codec_.is_over(); }

  static std::string put_five(const std::string& header) {
    return "PUT /n HTTP/1.1\r\n" + header + "\r\nContent-Length: 1\r\n\r\n5";
  }

 private:
  ResourceLog log_;
  HttpResource codec_{[] { return nullptr; }, log_};
  std::string unread_;
};

TEST_F(HttpRequests, AWriteCarriesItsNameValueAndToken) {
  const auto request =
      request_of("PUT /a/b HTTP/1.1\r\nfencing-TOKEN:  7 \r\ncontent-length: 4\r\n\r\n-12\n");
  EXPECT_TRUE(request.write);
  EXPECT_EQ(request.resource, "a/b");
  EXPECT_EQ(request.value, -12);
  EXPECT_EQ(request.token, 7U);
}

TEST_F(HttpRequests, ResponsesKeepTheirExactBytes) {
  ASSERT_TRUE(send("GET /n HTTP/1.1\r\n\r\nGET /n HTTP/1.1\r\n\r\n"));
  ASSERT_TRUE(send(""));
  EXPECT_EQ(respond({.value = 42, .version = 3}),
            "HTTP/1.1 200 OK\r\nContent-Type: text/plain\r\nETag: \"3\"\r\n"
            "Content-Length: 2\r\n\r\n42");
  EXPECT_EQ(respond({.accepted = false, .refusal = "old"}),
            "HTTP/1.1 409 Conflict\r\nContent-Type: text/plain\r\nContent-Length: 4\r\n\r\nold\n");
}

TEST_F(HttpRequests, ARequestIsSentOnItsLastByteWhereverItIsSplit) {
  for (const std::string& text : {put_five("Host: x"), std::string("GET /n HTTP/1.1\r\n\r\n"),
                                  std::string("GET /n HTTP/1.1\r\nA: b\r\nC:\r\n\r\n")}) {
    for (std::size_t split = 1; split < text.size(); ++split) {
      ASSERT_FALSE(send(text.substr(0, split))) << split;
      ASSERT_TRUE(send(text.substr(split))) << split;
      EXPECT_EQ(status(), 200);
    }
    for (std::size_t i = 0; i < text.size(); ++i) {
      ASSERT_EQ(send(text.substr(i, 1)).has_value(), i + 1 == text.size()) << i;
    }
    EXPECT_EQ(status(), 200);
  }
}

TEST_F(HttpRequests, AQueryStringIsNotPartOfTheName) {
  EXPECT_EQ(request_of("GET /counter?from=/a?b HTTP/1.1\r\n\r\n").resource, "counter");
  EXPECT_EQ(request_of("GET /?a HTTP/1.1\r\n\r\n").resource, "");
}

TEST_F(HttpRequests, AMalformedTokenOrVersionGets400AndWritesNothing) {
  for (const std::string name : {"Fencing-Token: ", "If-Match: "}) {
    for (const char* value :
         {"", "None", "-1", "7.0", "7 8", "\"7", "W/\"7\"", "18446744073709551616"}) {
      EXPECT_FALSE(request_of(put_five(name + value)).write) << name << value;
      EXPECT_EQ(status(), 400) << name << value;
      EXPECT_FALSE(is_closed());
    }
  }
}

TEST_F(HttpRequests, WellFormedHeadersAreAccepted) {
  for (const std::string& header : std::initializer_list<std::string>{
           "Fencing-Token: 0", "Fencing-Token: 18446744073709551615", "If-Match: \"3\"",
           "If-Match: 3", "If-Match: *", "Cookie: " + std::string(20'000, 'c')}) {
    EXPECT_TRUE(request_of(put_five(header)).write) << header;
    EXPECT_EQ(status(), 200) << header;
  }
}

TEST_F(HttpRequests, OtherMethodsAndBodiesAreRejected) {
  ASSERT_TRUE(send("DELETE /n HTTP/1.1\r\n\r\n"));
  EXPECT_EQ(status(), 405);
  EXPECT_FALSE(request_of("PUT /n HTTP/1.1\r\nContent-Length: 4\r\n\r\nfive").write);
  EXPECT_EQ(status(), 400);
}

TEST_F(HttpRequests, ALongOrChunkedBodyIsRejectedAtOnceAndSkipped) {
  const std::string get = "GET /next HTTP/1.1\r\n\r\n";
  EXPECT_FALSE(request_of("PUT /n HTTP/1.1\r\nContent-Length: 100\r\n\r\n1").write);
  EXPECT_EQ(status(), 400);
  EXPECT_EQ(request_of(std::string(99, '1') + get).resource, "next");
  EXPECT_EQ(status(), 200);

  EXPECT_FALSE(request_of("PUT /n HTTP/1.1\r\nTransfer-Encoding: chunked\r\n\r\n").write);
  EXPECT_EQ(status(), 411);
  EXPECT_FALSE(send("1\r\n5\r\n0\r\n\r\n"));
  EXPECT_EQ(request_of(get).resource, "next");
  EXPECT_EQ(status(), 200);
}

TEST_F(HttpRequests, InvalidSyntaxGets400AndEndsTheConnection) {
  EXPECT_FALSE(request_of("PUT /n HTTP/1.1\r\nContent-Length: one\r\n\r\n5").write);
  EXPECT_FALSE(send(put_five("Host: x")));
  EXPECT_EQ(status(), 400);
  EXPECT_TRUE(is_closed());
}

TEST_F(HttpRequests, TheConnectionClosesIfTheRequestAsksForIt) {
  const auto closes = [&](const std::string& rest) {
    EXPECT_TRUE(send("GET /n " + rest + "\r\n\r\n"));
    EXPECT_EQ(status(), 200);
    return is_closed();
  };
  EXPECT_FALSE(closes("HTTP/1.1"));
  EXPECT_FALSE(closes("HTTP/1.0\r\nConnection: Keep-Alive"));
  EXPECT_TRUE(closes("HTTP/1.1\r\nConnection: close"));
  EXPECT_TRUE(closes("HTTP/1.0"));
}

}  // namespace
}  // namespace lockstep::workers
