// The header of a library's file, the command that it gives, and whether its program is built.
#include "engine/libraries/library_jobs.hpp"
#include "programs/deployment/library.hpp"
#include "programs/deployment/worker_lock.hpp"
#include "tests/cli/driver.hpp"

namespace lockstep::deployment {
namespace {

using testing::ElementsAre;
using testing::EndsWith;
using testing::HasSubstr;
using testing::IsEmpty;

std::string header_with(const std::string& install) {
  return "// Library: mine\n// Install: " + install +
         "\n// Service: none\n// Source: https://example.org\n// Claims: lease\n";
}

std::string command_for(const std::string& file, const std::string& install) {
  return parse_library(header_with(install), file).value().command(2);
}

std::string header_error(const std::string& file, const std::string& install) {
  const Result<Library> library = parse_library(header_with(install), file);
  return library ? "" : library.error().text;
}

class LibraryFile : public ScratchFolder {
 protected:
  /// Writes the program, and asks what is installed for it.
  Installed installed_for(const std::string& name, const std::string& text) const {
    std::filesystem::create_directories(path("libraries"));
    return installed(parse_library(text, file("libraries/" + name, text)).value());
  }

  /// Leaves what install.sh writes after a successful build.
  void mark_built(const std::string& directory, const std::string& text) const {
    std::filesystem::create_directories(path("build/libraries/" + directory));
    file("build/libraries/" + directory + "/installed", text);
  }
};

TEST_F(LibraryFile, ATestMeasuresTheLeaseOnlyIfTheHeaderAsksForThat) {
  add_worker_lock();
  const std::string header = header_with("debian python3-a");
  const auto given_by = [](const std::string& text) {
    const Library library = parse_library(text, "a.py").value();
    return server_job(library, {}, 1).options.given;
  };
  EXPECT_THAT(given_by(header), ElementsAre("clients", "lease"));
  EXPECT_THAT(given_by(header + "// Lease: measured\n"), ElementsAre("clients"));
  EXPECT_THAT(parse_library(header + "// Lease: 30s\n", "a.py").error().text,
              HasSubstr("can only be: measured"));
}

TEST_F(LibraryFile, EachRegistryHasItsOwnCommand) {
  EXPECT_EQ(command_for("data/libraries/a.go", "go example.org/a@v1.0.0"),
            "build/libraries/go/a/a 2");
  EXPECT_EQ(command_for("data/libraries/a.rs", "cargo a@1.0.0"), "build/libraries/cargo/a/a 2");
  EXPECT_EQ(command_for("data/libraries/a.py", "pypi a==1.0"),
            "build/libraries/pypi/a/bin/python data/libraries/a.py 2");
  EXPECT_EQ(command_for("data/libraries/a.py", "debian python3-a"),
            "/usr/bin/python3 data/libraries/a.py 2");
  EXPECT_THAT(
      command_for("data/libraries/A.java", "maven org.example:a:1.0"),
      EndsWith(" -cp 'build/libraries/maven/A/classes:build/libraries/maven/A/jars/*' A 2"));
}

TEST_F(LibraryFile, PathsWithSpacesAreQuoted) {
  EXPECT_EQ(command_for("/my home/libraries/a.mjs", "npm a@1.0.0"),
            "node '/my home/libraries/a.mjs' 2");
  EXPECT_EQ(command_for("/my home/libraries/a.sh", "debian a"), "'/my home/libraries/a.sh' 2");
  EXPECT_EQ(command_for("/my home/libraries/a.go", "go example.org/a@v1.0.0"),
            "'/my home/build/libraries/go/a/a' 2");
  EXPECT_EQ(command_for("/my home/libraries/a.py", "pypi a==1.0"),
            "'/my home/build/libraries/pypi/a/bin/python' '/my home/libraries/a.py' 2");
  EXPECT_THAT(command_for("/my home/libraries/A.java", "debian a"),
              EndsWith(" -cp '/my home/build/libraries/java' A 2"));
}

TEST_F(LibraryFile, APackageNeedsItsVersion) {
  EXPECT_THAT(header_error("A.java", "maven org.example:a"), HasSubstr("GROUP:ARTIFACT:VERSION"));
  EXPECT_THAT(header_error("a.go", "go example.org/a@"), HasSubstr("MODULE@VERSION"));
  EXPECT_THAT(header_error("a.py", "pypi a==1 b>=2"), HasSubstr("\"b>=2\" must have the form"));
  EXPECT_THAT(header_error("a.rs", "cargo a"), HasSubstr("CRATE@VERSION"));
}

TEST_F(LibraryFile, TheRegistryMustFitTheLanguage) {
  EXPECT_THAT(header_error("a.py", "cargo a@1.0.0"), HasSubstr("needs a .rs file"));
  EXPECT_THAT(header_error("a.go", "debian golang-a-dev"), HasSubstr("\"Install: go ...\""));
  EXPECT_THAT(header_error("a.rs", "cargo"), HasSubstr("\"Install: cargo ...\""));
  EXPECT_THAT(header_error("a.py", "pip a==1"), HasSubstr("debian, npm, pypi, maven, go, cargo"));
}

TEST_F(LibraryFile, ACompiledProgramMustBeBuiltAgainAfterAnEdit) {
  const std::string text = header_with("go example.org/a/v4@v4.1.0 example.org/b@v1.0.0");
  EXPECT_THAT(installed_for("a.go", text).missing,
              ElementsAre("example.org/a/v4@v4.1.0", "example.org/b@v1.0.0"));
  mark_built("go/a", text);
  EXPECT_THAT(installed_for("a.go", text).missing, IsEmpty());
  EXPECT_EQ(installed_for("a.go", text).version, "4.1.0");
  EXPECT_EQ(installed_for("a.go", text + "package main\n").missing.size(), 2U);
}

TEST_F(LibraryFile, APythonProgramIsInstalledUntilItsPackagesChange) {
  const std::string text = header_with("pypi a==1.0");
  mark_built("pypi/a", text);
  EXPECT_EQ(installed_for("a.py", text + "import a\n").version, "1.0");
  EXPECT_THAT(installed_for("a.py", header_with("pypi a==2.0")).missing, ElementsAre("a==2.0"));
}

TEST_F(LibraryFile, AllShippedHeadersAreValid) {
  const auto all = load_libraries(LOCKSTEP_SOURCE_DIR "/data/libraries");
  ASSERT_TRUE(all) << all.error().text;
  for (const char* const language : {"Go", "Java", "Python", "Rust"})
    EXPECT_THAT(*all, testing::Contains(testing::Property(&Library::language, language)));
}

}  // namespace
}  // namespace lockstep::deployment
