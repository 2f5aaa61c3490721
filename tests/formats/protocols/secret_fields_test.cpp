#include "formats/protocols/secret_fields.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace lockstep {
namespace {

TEST(SecretFields, AreRecognizedInAnyCaseAndWithAnySeparator) {
  for (const char* name : {"api_token", "apiKey", "X-API-KEY", "password_hash", "clientSecret"})
    EXPECT_TRUE(is_secret_field(name, "s3cr3t-value")) << name;
}

TEST(SecretFields, AFencingTokenATimeAndATypeAreNoSecrets) {
  EXPECT_FALSE(is_secret_field("token", "120045"));
  EXPECT_FALSE(is_secret_field("token", "2023-11-14T10:00:00Z"));
  EXPECT_FALSE(is_secret_field("token_type", "bearer"));
}

TEST(SecretFields, AreFoundInStatementsAndInJson) {
  Event event;
  event.statement = R"(UPDATE users SET api_token = 'abcd1234', data = '{"secret": "efgh5678"}')";
  EXPECT_EQ(without_values(event.statement, secret_fields_of(event)),
            R"(UPDATE users SET api_token = 'xxxxxxxx', data = '{"secret": "xxxxxxxx"}')");
}

TEST(SecretFields, TheBeginningOfAShortenedValueIsMaskedToo) {
  EXPECT_EQ(without_values("-> abcdef…", {{"token", "abcdefghij"}}), "-> xxxxxx…");
}

TEST(SecretFields, ASourceLineLosesItsLiteralsAndKeepsItsVariables) {
  EXPECT_EQ(without_secret_literals(R"(connect("redis://me:hunter2@db", password="abcd"))"),
            R"(connect("redis://me:xxxxxxx@db", password="xxxx"))");
  EXPECT_EQ(without_secret_literals("release(token=self.token)"), "release(token=self.token)");
}

}  // namespace
}  // namespace lockstep
