#include "topology/drill/timeline_svg.hpp"

#include "common/base/xml_text.hpp"
#include "topology/drill/label_rows.hpp"

#include <fmt/format.h>

#include <algorithm>

namespace sealane::topology {
namespace {

constexpr double kWidth = 920;
constexpr double kLeft = 44;
constexpr double kChartHeight = 150;
constexpr double kFirstBaseline = 14;
constexpr double kEventRow = 20;
constexpr double kNoteRow = 14;
constexpr double kBucketSeconds = 0.1;
constexpr double kTallest = 3;         // bars above this many times the usual rate are cut
constexpr double kRoomPerMark = 60;    // of the time axis
constexpr double kRoomForLegend = 26;  // the coloured square and the space around it

struct Bars {
    std::vector<int> primary;
    std::vector<int> standby;
    int highest = 1;
};

// Labels of events stand above the chart, in as many rows as they need; notes stand inside.
struct Chart {
    double top = 0;
    double scale = 1;  // pixels a second
    LabelRows notes{kWidth};
};

double seconds(Duration span) {
    return static_cast<double>(span.count()) / 1e9;
}

std::string text_at(double x, double y, std::string_view text) {
    return fmt::format("<text x=\"{:.1f}\" y=\"{:.1f}\">{}</text>\n", x, y, xml_escaped(text));
}

std::string note(Chart& chart, double x, const std::string& text) {
    const LabelRows::Place place = chart.notes.add(x, text);
    const double down = kNoteRow * static_cast<double>(place.row + 1);
    return text_at(place.left, chart.top + down, text);
}

Bars count_acknowledgements(const DrillResult& result, double total) {
    Bars bars;
    const auto count = static_cast<std::size_t>(total / kBucketSeconds) + 1;
    bars.primary.resize(count);
    bars.standby.resize(count);
    for (const Probe& probe : result.log.probes) {
        if (!probe.acked) continue;
        const double at = seconds(*probe.acked - result.log.times.start);
        const auto bucket =
            std::min(count - 1, static_cast<std::size_t>(std::max(0.0, at) / kBucketSeconds));
        int& bar = probe.acked_by_primary ? bars.primary[bucket] : bars.standby[bucket];
        bars.highest = std::max(bars.highest, ++bar);
    }
    // What was held back during the outage comes at once after it; the usual rate must stay
    // visible.
    const double usual =
        static_cast<double>(result.plan.probes.records_per_second) * kBucketSeconds;
    bars.highest = std::min(bars.highest, std::max(1, static_cast<int>(kTallest * usual)));
    return bars;
}

std::string draw_bars(
    const std::vector<int>& counts, int highest, const Chart& chart, const char* colour
) {
    std::string out;
    for (std::size_t i = 0; i < counts.size(); ++i) {
        if (counts[i] == 0) continue;
        const double height = std::max(1.0, kChartHeight * std::min(counts[i], highest) / highest);
        out += fmt::format(
            "<rect x=\"{:.1f}\" y=\"{:.1f}\" width=\"{:.1f}\" height=\"{:.1f}\" "
            "fill=\"var({})\"/>\n",
            kLeft + static_cast<double>(i) * kBucketSeconds * chart.scale,
            chart.top + kChartHeight - height,
            std::max(0.8, kBucketSeconds * chart.scale - 0.3),
            height,
            colour
        );
    }
    return out;
}

// How many the highest bar stands for, when it is cut.
std::string number_cut_bar(const std::vector<int>& counts, int highest, Chart& chart) {
    const auto tallest = std::ranges::max_element(counts);
    if (tallest == counts.end() || *tallest <= highest) return {};
    const auto behind = static_cast<double>(tallest - counts.begin() + 1);
    const double x = kLeft + behind * kBucketSeconds * chart.scale;
    return note(chart, x, fmt::format("{} at once", *tallest));
}

struct EventLabel {
    double x = 0;  // of the event
    LabelRows::Place place;
    std::string text;
};

std::vector<EventLabel> label_events(const DrillResult& result, double scale, LabelRows& rows) {
    std::vector<EventLabel> labels;
    for (const DrillEvent& event : result.events) {
        const double at = seconds(event.at - result.log.times.start);
        EventLabel label;
        label.x = kLeft + at * scale;
        label.text = fmt::format("{:.2f} s  {}", at, event.what);
        label.place = rows.add(label.x, label.text);
        labels.push_back(std::move(label));
    }
    return labels;
}

// Lines first: where one crosses the label of another event, the label stays legible.
std::string draw_events(const std::vector<EventLabel>& labels, double foot) {
    std::string lines;
    std::string texts;
    for (const EventLabel& label : labels) {
        const double y = kFirstBaseline + kEventRow * static_cast<double>(label.place.row);
        lines += fmt::format(
            "<line x1=\"{0:.1f}\" y1=\"{1:.1f}\" x2=\"{0:.1f}\" y2=\"{2:.1f}\" "
            "stroke=\"var(--soft)\" stroke-dasharray=\"3 3\"/>\n",
            label.x,
            y,
            foot
        );
        texts += text_at(label.place.left, y, label.text);
    }
    return lines + texts;
}

// The time in which nobody could write.
std::string draw_outage(const DrillResult& result, Chart& chart) {
    const DrillTimes& times = result.log.times;
    if (!times.first_write) return {};
    const double from = kLeft + seconds(times.killed - times.start) * chart.scale;
    const double outage = seconds(*times.first_write - times.killed);
    return fmt::format(
               "<rect x=\"{:.1f}\" y=\"{:.1f}\" width=\"{:.1f}\" height=\"{}\" fill=\"var(--bad)\" "
               "opacity=\"0.12\"/>\n",
               from,
               chart.top,
               outage * chart.scale,
               kChartHeight
           ) +
           note(chart, from, fmt::format("no writes for {:.2f} s", outage));
}

// Seconds between two marks of the axis, so that their numbers have room.
double step_of(double scale) {
    for (const double step : {1.0, 2.0, 5.0, 10.0, 20.0, 60.0, 120.0, 300.0, 600.0, 1800.0})
        if (step * scale >= kRoomPerMark) return step;
    return 3600;
}

std::string draw_axis(double total, const Chart& chart) {
    const double foot = chart.top + kChartHeight;
    std::string out = fmt::format(
        "<line x1=\"{0}\" y1=\"{2}\" x2=\"{1}\" y2=\"{2}\" stroke=\"var(--line)\"/>\n",
        kLeft,
        kWidth,
        foot
    );
    const double step = step_of(chart.scale);
    for (double at = 0; at <= total; at += step) {
        const std::string mark = fmt::format("{:.0f} s", at);
        const double x = kLeft + at * chart.scale;
        if (x + text_width(mark) <= kWidth) out += text_at(x, foot + 18, mark);
    }
    return out;
}

std::string draw_legend(const DrillResult& result, double y) {
    double x = kLeft;
    std::string out;
    const auto entry = [&](const char* colour, const std::string& text) {
        out += fmt::format(
            "<rect x=\"{:.1f}\" y=\"{:.1f}\" width=\"10\" height=\"10\" fill=\"var({})\"/>\n",
            x,
            y - 9,
            colour
        );
        out += text_at(x + 16, y, text);
        x += kRoomForLegend + text_width(text);
    };
    entry("--a", "acknowledged by " + result.plan.primary + " per 0.1 s");
    entry("--b", "by " + result.plan.standby);
    return out;
}

}  // namespace

std::string timeline_svg(const DrillResult& result) {
    const double total = std::max(1.0, seconds(result.log.times.end - result.log.times.start));
    Chart chart;
    chart.scale = (kWidth - kLeft - 10) / total;
    LabelRows rows(kWidth);
    const auto events = label_events(result, chart.scale, rows);
    chart.top = kFirstBaseline + kEventRow * static_cast<double>(rows.rows());
    const double foot = chart.top + kChartHeight;
    const Bars bars = count_acknowledgements(result, total);
    std::string out = fmt::format(
        "<svg viewBox=\"0 0 {} {}\" role=\"img\" aria-label=\"acknowledgements over time\">\n",
        kWidth,
        foot + 56
    );
    out += draw_outage(result, chart) + draw_axis(total, chart);
    out += draw_bars(bars.primary, bars.highest, chart, "--a");
    out += draw_bars(bars.standby, bars.highest, chart, "--b");
    out += number_cut_bar(bars.primary, bars.highest, chart);
    out += number_cut_bar(bars.standby, bars.highest, chart);
    out += draw_events(events, foot);
    out += text_at(2, chart.top + 10, std::to_string(bars.highest));
    return out + draw_legend(result, foot + 43) + "</svg>";
}

}  // namespace sealane::topology
