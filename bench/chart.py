"""Draws bar charts of netcd beside etcd as SVG, for figures.py."""
from typing import NamedTuple
from xml.sax.saxutils import escape

WIDTH, MARGIN, LABEL_WIDTH, VALUE_WIDTH = 820, 20, 160, 70
TOP, ROW_HEIGHT, BAR_HEIGHT = 84, 52, 19
COLORS = {"netcd": "#0b62c4", "etcd": "#a9b1bb"}  # They also differ in brightness, for readers who cannot tell hues apart.


class Panel(NamedTuple):
    """One metric, with the values of netcd and etcd for each row."""
    title: str
    pairs: list[tuple[float, float]]


def draw(title: str, labels: list[str], panels: list[Panel]) -> str:
    """The chart has a background of its own, because an image cannot know whether its page is light or dark."""
    height = TOP + ROW_HEIGHT * len(labels) + MARGIN // 2
    panel_width = (WIDTH - 2 * MARGIN - LABEL_WIDTH) // len(panels)
    elements = [
        f'<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 {WIDTH} {height}" width="{WIDTH}" role="img" '
        'font-family="Helvetica, Arial, sans-serif" font-size="14" fill="#1f2328">',
        f"<title>{escape(title)}</title>",
        f'<rect x="0.5" y="0.5" width="{WIDTH - 1}" height="{height - 1}" rx="8" fill="#ffffff" stroke="#d0d7de"/>',
        draw_text(MARGIN, 32, title, 'font-size="16" font-weight="bold"'),
    ]
    for number, (name, color) in enumerate(COLORS.items()):
        left = WIDTH - 160 + 80 * number
        elements += [f'<rect x="{left}" y="20" width="14" height="14" fill="{color}"/>', draw_text(left + 20, 32, name)]
    elements += [draw_text(MARGIN, TOP + ROW_HEIGHT * row + BAR_HEIGHT + 5, label) for row, label in enumerate(labels)]
    for number, panel in enumerate(panels):
        elements += draw_panel(panel, MARGIN + LABEL_WIDTH + panel_width * number, panel_width - VALUE_WIDTH)
    return "\n".join([*elements, "</svg>\n"])


def draw_panel(panel: Panel, left: int, longest_bar: int) -> list[str]:
    largest = max(max(pair) for pair in panel.pairs)
    elements = [draw_text(left, TOP - 14, panel.title, 'font-weight="bold"')]
    for row, pair in enumerate(panel.pairs):
        for number, (value, color) in enumerate(zip(pair, COLORS.values())):
            top, length = TOP + ROW_HEIGHT * row + (BAR_HEIGHT + 1) * number, round(longest_bar * value / largest)
            elements.append(f'<rect x="{left}" y="{top}" width="{length}" height="{BAR_HEIGHT}" fill="{color}"/>')
            elements.append(draw_text(left + length + 6, top + BAR_HEIGHT - 4, f"{value:,.0f}"))
    return elements


def draw_text(left: int, baseline: int, text: str, attributes: str = "") -> str:
    return f'<text x="{left}" y="{baseline}"{attributes and " "}{attributes}>{escape(text)}</text>'
