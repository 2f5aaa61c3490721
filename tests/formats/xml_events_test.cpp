#include "formats/logs/records/xml_events.hpp"

#include <gtest/gtest.h>

#include <vector>

namespace lockstep {
namespace {

std::vector<LogRecord> xml_records(std::string_view text) {
  std::vector<LogRecord> records;
  XmlEvents events(text);
  while (const auto event = events.next()) records.push_back(event->record);
  return records;
}

TEST(XmlEvents, ALog4jPropertyIsAField) {
  const std::vector<LogRecord> records =
      xml_records(R"(<log4j:event><log4j:properties>)"
                  R"(<log4j:data name="lock" value="orders"/></log4j:properties></log4j:event>)");
  EXPECT_EQ(records.at(0).key, "orders");
}

TEST(XmlEvents, ReadsLog4jEventsWithoutARootElement) {
  const std::vector<LogRecord> records = xml_records(
      "<log4j:event timestamp=\"1796379302118\" thread=\"w-1\">\n"
      "<log4j:message><![CDATA[acquired lock a&b]]></log4j:message>\n"
      "</log4j:event>\n"
      "<log4j:event thread='w-2'><log4j:message>released lock a&amp;b");
  ASSERT_EQ(records.size(), 2u);
  EXPECT_EQ(records[0].text, "acquired lock a&b");
  EXPECT_EQ(records[0].who, "w-1");
  EXPECT_TRUE(records[0].time);
  EXPECT_EQ(records[1].text, "released lock a&b") << "a truncated event is still read";
  EXPECT_EQ(records[1].at.line, 4u);
}

TEST(XmlEvents, ReadsTheNamedDataOfWindowsEvents) {
  const std::vector<LogRecord> records = xml_records(
      "<Events><Event xmlns='x'><System><TimeCreated SystemTime='2026-12-04T10:15:02Z'/></System>"
      "<EventData><Data>acquired</Data><Data "
      "Name='lock'>orders</Data></EventData></Event></Events>");
  ASSERT_EQ(records.size(), 1u);
  EXPECT_EQ(records[0].text, "acquired");
  EXPECT_EQ(records[0].key, "orders");
  EXPECT_TRUE(records[0].time);
}

}  // namespace
}  // namespace lockstep
