#include "cli/scaffold/app_draft.hpp"

#include <gmock/gmock.h>

#include <cstdlib>

#include "programs/deployment/config/deployment.hpp"
#include "tests/cli/driver.hpp"

namespace lockstep {
namespace {

using testing::AllOf;
using testing::HasSubstr;
using testing::Not;

class AppDrafts : public ScratchFolder {
 protected:
  void put(const deployment::Variables& files) const {
    for (const auto& [name, text] : files) {
      std::filesystem::create_directories(std::filesystem::path(path(name)).parent_path());
      std::filesystem::permissions(file(name, text), std::filesystem::perms::owner_all);
    }
  }

  void install(const std::string& directory, const deployment::Words& tools) const {
    for (const std::string& tool : tools) put({{drafting::joined(directory, tool), "#!/bin/sh\n"}});
  }

  /// Also checks that Lockstep accepts the draft.
  std::string draft() const {
    // A draft prefers the tools that are installed, so this machine's PATH must not count.
    const std::string search_path = std::getenv("PATH");
    ::setenv("PATH", path(".tools").c_str(), 1);
    const Checked<AppDraft> app = draft_app(path(""), "");
    EXPECT_TRUE(app);
    std::string text = app ? text_of_draft(*app) : "";
    // Loading refuses a service that is not installed, and `./dev test` does not install MySQL.
    install(".servers", {"mysqld", "mysql"});
    ::setenv("PATH", (path(".servers") + ":" + search_path).c_str(), 1);
    const auto loaded = deployment::load_deployment({text, path("")});
    ::setenv("PATH", search_path.c_str(), 1);
    EXPECT_TRUE(loaded) << loaded.error().text << "\n" << text;
    return text;
  }

  void put_django() const {
    put({{"manage.py", "import django\nsetdefault('DJANGO_SETTINGS_MODULE', 'shop.settings')\n"},
         {"shop/wsgi.py", "import django\n"},
         {"shop/settings.py", "DATABASES = {'default': dj_database_url.config()}\n"},
         {"requirements/base.txt", "psycopg2-binary\n"}});
    install(".venv/bin", {"python"});
  }

  static std::string har_of(const std::string& origin) {
    return R"({"log": {"entries": [{"startedDateTime": "2024-01-01T00:00:00Z", "request":
      {"method": "POST", "headers": [], "url": ")" +
           origin + R"(/orders"}, "response": {"status": 201, "headers": [], "content": {}}}]}})";
  }
};

TEST_F(AppDrafts, AnInstalledApplicationWinsOverTheReleasedImageOfItsComposeFile) {
  put_django();
  put({{"compose.yaml",
        "services:\n  web: {image: shop/shop, depends_on: [db]}\n  db: {image: postgres}\n"}});
  EXPECT_THAT(draft(), AllOf(HasSubstr("manage.py runserver"), HasSubstr("To use compose.yaml")));
}

TEST_F(AppDrafts, DjangoUsesItsOwnServerWithoutAReloaderUntilGunicornIsInstalled) {
  put_django();
  EXPECT_THAT(draft(),
              AllOf(HasSubstr(".venv/bin/python manage.py runserver --noreload 0.0.0.0:8000"),
                    HasSubstr("prepare = \".venv/bin/python manage.py migrate --noinput\""),
                    HasSubstr("env.DATABASE_URL = \"postgresql://"),
                    HasSubstr("env.DJANGO_SETTINGS_MODULE = \"shop.settings\"")));
  install(".venv/bin", {"gunicorn"});
  EXPECT_THAT(draft(), HasSubstr("\".venv/bin/gunicorn -b 0.0.0.0:8000 shop.wsgi:application\""));
}

TEST_F(AppDrafts, TheServiceGetsTheAccountThatDjangosSettingsHardCode) {
  put({{"my site/manage.py", "import django\n"},
       {"my site/settings.py",
        "DATABASES = {'default': {\n'ENGINE': 'django.db.backends.mysql',\n'NAME': 'shop',\n"
        "'USER': 'ann', 'HOST': 'localhost', 'PORT': '3307'}}\n"}});
  install("venv/bin", {"python"});
  EXPECT_THAT(
      draft(),
      AllOf(HasSubstr(R"({ kind = "mysql", database = "shop", user = "ann", port = 3307 })"),
            HasSubstr("directory = \"my site\""), HasSubstr("\"../venv/bin/python ")));
}

TEST_F(AppDrafts, AFlaskFactoryIsCalledAndItsMigrationsRun) {
  put({{"shop/__init__.py",
        "from flask import Flask\nfrom flask_migrate import Migrate\ndef create_app():\n"
        "    app = Flask(__name__)\n    key = os.environ['SECRET_KEY']\n"},
       {"migrations/env.py", ""}});
  install(".venv/bin", {"python", "gunicorn"});
  EXPECT_THAT(draft(), AllOf(HasSubstr("gunicorn -b 0.0.0.0:5000 'shop:create_app()'"),
                             HasSubstr("-m flask --app 'shop:create_app()' db upgrade"),
                             HasSubstr("env.SECRET_KEY = ")));
}

TEST_F(AppDrafts, FastApiGetsTheUrlOfItsAsyncDriverThroughItsSettingsClass) {
  put({{"app/main.py", "from fastapi import FastAPI\nfrom app.db import x\napi = FastAPI()\n"},
       {"app/config.py", "class Settings(BaseSettings):\n    database_url: str\n"},
       {"requirements.txt", "sqlalchemy\nasyncpg\nuvicorn\n"},
       {"alembic.ini", ""}});
  EXPECT_THAT(draft(), AllOf(HasSubstr("\"uvicorn --host 0.0.0.0 --port 8000 app.main:api\""),
                             HasSubstr("python3 -m alembic upgrade head"),
                             HasSubstr("env.DATABASE_URL = \"postgresql+asyncpg://")));
}

TEST_F(AppDrafts, RailsRunsInProductionUnlessThatNeedsHttps) {
  put({{"bin/rails", ""},
       {"Gemfile", "gem 'puma'\n"},
       {"package.json", R"({"scripts": {"start": "webpack"}})"},
       {"db/structure.sql", "CREATE TABLE orders (id int);"},
       {"config/database.yml", "default:\n  adapter: mysql2\n"}});
  EXPECT_THAT(draft(),
              AllOf(HasSubstr("bundle exec puma -b tcp://0.0.0.0:3000"), HasSubstr("port = 3000"),
                    HasSubstr("bin/rails db:prepare"), HasSubstr("DATABASE_URL = \"mysql2://"),
                    HasSubstr("\"production\""), Not(HasSubstr("structure.sql"))));
  put({{"config/environments/production.rb", "  config.force_ssl = true\n"}});
  EXPECT_THAT(draft(), HasSubstr("RAILS_ENV = \"development\""));
}

TEST_F(AppDrafts, LaravelGetsAKeyAndOnlyTheServicesThatItsExampleFileSelects) {
  put({{"artisan", ""},
       {"config/database.php", "'url' => env('REDIS_URL'),\n"},
       {".env.example", "APP_KEY=\nDB_CONNECTION=pgsql\nREDIS_HOST=127.0.0.1\n"}});
  EXPECT_THAT(draft(), AllOf(HasSubstr("artisan serve --no-reload"), HasSubstr("migrate --force"),
                             HasSubstr("env_file = \".env.example\""), HasSubstr("env.APP_KEY"),
                             HasSubstr("DB_PORT = \"5432\""), Not(HasSubstr("redis"))));
}

TEST_F(AppDrafts, SpringBootRunsItsJarOrSaysHowToBuildIt) {
  put({{"build.gradle", "id 'org.springframework.boot' version '3.3.1'\nflyway org.postgresql\n"},
       {"gradlew", ""},
       {"src/main/resources/application.yml", "server:\n  port: 9090\n"}});
  EXPECT_THAT(draft(), HasSubstr("# GUESS: build the jar first: ./gradlew bootJar"));
  put({{"build/libs/shop.jar", "PK"}, {"build/libs/shop-plain.jar", "PK and more"}});
  EXPECT_THAT(draft(), AllOf(HasSubstr("java -jar build/libs/shop.jar --server.port=9090"),
                             HasSubstr("port = 9090 }"), HasSubstr("context.exit=onRefresh"),
                             HasSubstr("\"jdbc:postgresql://localhost:5432/app\"")));
}

TEST_F(AppDrafts, ANodeScriptFindsItsPackagesProgramsAndHasNoReloader) {
  put({{"package.json", R"({"scripts": {"start": "serve-it config.json"}})"},
       {"knexfile.js", "host: process.env.DB_HOST, client: require('pg')"}});
  EXPECT_THAT(draft(), AllOf(HasSubstr("\"PATH=node_modules/.bin:$PATH serve-it config.json\""),
                             HasSubstr("knex migrate:latest"), HasSubstr("First run: npm install"),
                             HasSubstr("env.DB_HOST = \"127.0.0.1\"")));
  put({{"package.json", R"({"scripts": {"start": "nodemon app.js"}})"},
       {"app.js", "app.listen(4000)"}});
  EXPECT_THAT(draft(), AllOf(HasSubstr("\"node app.js\""), HasSubstr("port = 4000")));
}

TEST_F(AppDrafts, GoRunsABuiltBinaryAndIgnoresIndirectRequirements) {
  put({{"go.mod",
        "module example.org/shop/v2\nrequire (\n\tgithub.com/go-sql-driver/mysql v1\n"
        "\tgithub.com/jackc/pgx/v5 v5\n\tgo.mongodb.org/mongo-driver v1 // indirect\n)\n"},
       {"cmd/admin/main.go", "package main\nfunc main() {}\n"},
       {"cmd/shop/main.go", "package main\nfunc main() { open(option(\"DATABASE_URL\")) }\n"},
       {"migrations/10_b.up.sql", ""},
       {"migrations/2_a.up.sql", ""},
       {"migrations/2_a.down.sql", ""}});
  EXPECT_THAT(
      draft(),
      AllOf(HasSubstr("build it first: go build -o bin/shop ./cmd/shop"),
            HasSubstr(R"(init = ["migrations/2_a.up.sql", "migrations/10_b.up.sql"])"),
            HasSubstr("app?sslmode=disable"), Not(HasSubstr("mongo")), Not(HasSubstr("mysql"))));
  put({{"shop", "\177ELF"}, {"Procfile", "web: shop -quiet\n"}});
  EXPECT_THAT(draft(), HasSubstr("command = \"./shop -quiet\""));
}

TEST_F(AppDrafts, AComposeFileWithOnlyDataStoresLeavesTheApplicationOnTheHost) {
  put_django();
  put({{"compose.yaml", "services: {cache: {image: redis}, ui: {image: adminer}}"}});
  EXPECT_THAT(draft(), AllOf(HasSubstr("redis = \"redis\""), HasSubstr("runserver"),
                             Not(HasSubstr("compose = "))));
}

TEST_F(AppDrafts, AComposeJobThatNobodyAwaitsRunsOnce) {
  put({{"compose.yaml", R"(services:
  api: {build: ., command: serve, ports: ["80:80"], depends_on: [schema]}
  schema: {build: ., command: shop migrate up})"}});
  const std::string text = draft();
  EXPECT_THAT(text, HasSubstr("once = true"));
  EXPECT_EQ(text.find("replicas"), text.rfind("replicas"));
}

TEST_F(AppDrafts, AnEmptyDirectoryGetsARequestAndNoInvariantOfAMissingService) {
  EXPECT_THAT(draft(),
              AllOf(HasSubstr("\nget = \"/\""), HasSubstr("HAR file"), Not(HasSubstr("LLEN")),
                    Not(HasSubstr("SELECT")), Not(HasSubstr("faults = "))));
}

TEST_F(AppDrafts, AHarFileIsTheLoadAndTestsAreOfferedInAComment) {
  put_django();
  install(".venv/bin", {"pytest"});
  put({{"it's \"mine\".har", har_of("http://localhost:8000")},
       {"broken.har", "{"},
       {"tests/fixtures/payments.har", har_of("https://payments.example")},
       {"tests/api/test_a.py", "import os, requests\nrequests.get('http://localhost:8000/')\n"}});
  EXPECT_THAT(draft(), AllOf(HasSubstr("\nhar = \"it's \\\"mine\\\".har\""),
                             HasSubstr("\n# tests = \".venv/bin/python -m pytest tests/api\""),
                             HasSubstr("\nfaults = \"none\""), HasSubstr("broken.har is not used"),
                             Not(HasSubstr("payments")), Not(HasSubstr("\nget = "))));
}

TEST_F(AppDrafts, ABaseUrlVariableKeepsItsPathAndTestsOverTheNetworkComeFirst) {
  put_django();
  install(".venv/bin", {"pytest"});
  put({{"tests/conftest.py", "URL = os.getenv('SHOP_API_URL', 'https://shop.example/v1')\n"},
       {"tests/test_the api.py", "import httpx\n"},
       {"tests/test_views.py", "import httpx\nfrom django.test import Client\n"}});
  EXPECT_THAT(draft(), AllOf(HasSubstr("-m pytest 'tests/test_the api.py'\""),
                             HasSubstr("\nenv.SHOP_API_URL = \"http://localhost:8000/v1\"")));
}

TEST_F(AppDrafts, TestsWithDjangosClientAreTheLoad) {
  put_django();
  put({{"shop/tests/test_views.py", "from django.test import TestCase\nself.client.post('/a')\n"},
       {"shop/tests/test_models.py", "from django.test import TestCase\n"}});
  EXPECT_THAT(draft(),
              HasSubstr("\ntests = \".venv/bin/python manage.py test shop.tests.test_views\""));
}

TEST_F(AppDrafts, ABrunoCollectionRunsInItsDirectory) {
  put_django();
  install("node_modules/.bin", {"bru"});
  put({{"api/bruno.json", "{}"}, {"api/a.bru", "post {\n url: http://localhost:8000/a\n}"}});
  EXPECT_THAT(draft(), HasSubstr("\ntests = \"cd api && ../node_modules/.bin/bru run\""));
}

TEST_F(AppDrafts, TheVariableThatSelectsTheDatabaseIsSet) {
  put_django();
  put({{"shop/settings.py", "if os.getenv('STORE') == 'postgres':\n  os.getenv('DB_HOST')\n"}});
  EXPECT_THAT(draft(), HasSubstr("\nenv.STORE = \"postgres\""));
}

TEST_F(AppDrafts, TheApplicationTakesThePortThatTestsInUtf16HardCode) {
  put_django();
  std::string wide = "\xff\xfe";
  for (const char c : std::string("import requests\nclass A(TestCase): u='http://localhost:8123'"))
    wide += {c, '\0'};
  put({{"test_live.py", wide}});
  EXPECT_THAT(draft(), AllOf(HasSubstr("0.0.0.0:8123"),
                             HasSubstr("\ntests = \".venv/bin/python -m unittest test_live.py\"")));
}

TEST_F(AppDrafts, GoAndNpmTestsCountOnlyIfTheyNeedARunningServer) {
  install(".tools", {"go", "npm"});
  put({{"package.json", R"({"scripts": {"test": "jest", "test:api": "jest api"}})"},
       {"api/a_test.go", "//go:build live\nu := os.Getenv(\"BASE_URL\")\nos.Getenv(\"PASSWORD\")"},
       {"config/a_test.go", "os.Setenv(\"BASE_URL\", \"x\")\n"},
       {"web/a_test.go", "httptest.NewServer(h)\nhttp.Get(\"http://localhost:80\")\n"},
       {"test/a.js", "require('supertest')(app).get('http://localhost:8000')"}});
  EXPECT_THAT(draft(), AllOf(HasSubstr("\ntests = \"go test -count=1 -tags live ./api\""),
                             HasSubstr("# env.PASSWORD = "), Not(HasSubstr("./config")),
                             Not(HasSubstr("./web")), Not(HasSubstr("npm run"))));
  put({{"test/b.js", "await fetch(process.env.API_URL)"}});
  EXPECT_THAT(draft(), HasSubstr("npm run test:api"));
}

TEST_F(AppDrafts, TestsWithAVariableForTheirOwnDatabaseGetThatOfTheApplication) {
  put_django();
  put({{"shop/settings.py", "import psycopg\nos.getenv('DATABASE_URL')\n"},
       {"tests/test_cart.py",
        "import django.test\nos.environ.get(\n  'TEST_DB_URI', 'sqlite://')\nclient.post('/')"}});
  EXPECT_THAT(draft(), HasSubstr("\nenv.TEST_DB_URI = \"postgres"));
}

TEST_F(AppDrafts, AVariableWhoseExampleIsAWebAddressNamesNoDatabase) {
  put_django();
  put({{"shop/settings.py", "import psycopg\nos.getenv('CATALOG_DB_URL')\n"}});
  EXPECT_THAT(draft(), HasSubstr("CATALOG_DB_URL"));
  put({{".env.example", "#CATALOG_DB_URL=https://shop.example/\n"}});
  EXPECT_THAT(draft(), Not(HasSubstr("CATALOG_DB_URL")));
}

TEST_F(AppDrafts, AScriptThatNamesItsOwnTestsRunsOnlyTheChosenOnes) {
  install(".tools", {"npm"});
  std::string many = "require('supertest')";
  for (int i = 0; i < 40; ++i) many += "\nr.post('/')";
  put({{"package.json", R"({"scripts": {"start": "node app.js",
         "test": "mocha -r test/setup.js test/api --recursive"}})"},
       {"test/setup.js", ""},
       {"test/api/a.js", "require('supertest')(app).post('/')"},
       {"test/api/b.js", many}});
  EXPECT_THAT(draft(), HasSubstr("mocha -r test/setup.js --recursive test/api/a.js\""));
}

TEST_F(AppDrafts, AToolIsTheLoadOnlyIfItIsInstalled) {
  put({{"docs/swagger.yaml", "swagger: '2.0'\nbasePath: /v1\npaths: {/orders: {post: {}}}\n"},
       {"a.hurl", "POST {{host}}/orders\n"},
       {"remote.hurl", "GET https://shop.example/\n"},
       {"shop.postman_collection.json",
        R"({"schema": "https://schema.getpostman.com/", "url": {"raw": "{{base}}/orders"}})"}});
  EXPECT_THAT(draft(),
              AllOf(HasSubstr("openapi = \"docs/swagger.yaml\""), HasSubstr("\nget = "),
                    HasSubstr("schemathesis run docs/swagger.yaml --url http://localhost:8000/v1 "),
                    HasSubstr("--env-var base=http://localhost:8000\"  # GUESS: install newman")));
  install(".tools", {"hurl"});
  EXPECT_THAT(draft(),
              HasSubstr("\ntests = \"hurl --test a.hurl --variable host=http://localhost:8000\""));
}

}  // namespace
}  // namespace lockstep
