// Drawing primitives that the ring and the space-time diagram share. Colors are names of CSS custom properties.

const NAME_FONT = "600 13px",
  SMALL_FONT = "11px",
  TAG_FONT = "700 10px";
const SIDE_COLORS = ["--t0", "--t2", "--t1", "--t5"];

function overlap(a, b, gap = 0) {
  return Math.abs(a.x - b.x) < (a.width + b.width) / 2 + gap && Math.abs(a.y - b.y) < (a.height + b.height) / 2 + gap;
}

function between(a, b, part) {
  return { x: a.x + part * (b.x - a.x), y: a.y + part * (b.y - a.y) };
}

function sideColor(side) {
  return SIDE_COLORS[side % SIDE_COLORS.length];
}

function sideName(side) {
  return String.fromCharCode(65 + (side % 26));
}

// Points are {x, y}. A box is its center along with `width` and `height`.
class Pen {
  constructor(ctx, style) {
    this.ctx = ctx;
    this.color = (name) => style.getPropertyValue(name);
    ctx.textAlign = "center";
    ctx.lineJoin = "round";
  }

  // Fills and strokes the path that `trace` creates.
  shape(trace, { fill, stroke, width = 1.4, dash = [], alpha = 1 }) {
    const { ctx } = this;
    ctx.beginPath();
    trace(ctx);
    ctx.globalAlpha = alpha;
    if (fill) {
      ctx.fillStyle = this.color(fill);
      ctx.fill();
    }
    if (stroke) {
      ctx.strokeStyle = this.color(stroke);
      ctx.lineWidth = width;
      ctx.setLineDash(dash);
      ctx.stroke();
    }
    ctx.globalAlpha = 1;
  }

  line(points, style) {
    this.shape((ctx) => {
      for (const { x, y } of points) ctx.lineTo(x, y);
    }, style);
  }

  box({ x, y, width, height }, radius, style) {
    this.shape((ctx) => ctx.roundRect(x - width / 2, y - height / 2, width, height, radius), style);
  }

  dot(point, radius, style) {
    this.box({ ...point, width: 2 * radius, height: 2 * radius }, radius, style);
  }

  cross({ x, y }, size) {
    for (const dy of [size, -size])
      this.line(
        [-1, 1].map((sign) => ({ x: x + sign * size, y: y + sign * dy })),
        { stroke: "--bad", width: 2.4 },
      );
  }

  arrowhead(from, to, fill) {
    const angle = Math.atan2(to.y - from.y, to.x - from.x);
    const corner = (turn) => ({ x: to.x - 10 * Math.cos(angle + turn), y: to.y - 10 * Math.sin(angle + turn) });
    this.line([to, corner(0.4), corner(-0.4)], { fill });
  }

  measure(text, font) {
    this.ctx.font = `${font} system-ui, sans-serif`;
    return this.ctx.measureText(text).width;
  }

  // Shortens text to a width. The last `kept` characters stay, because they tell names like "replica_2" apart.
  fit(text, font, width, kept = 0) {
    if (this.measure(text, font) <= width) return text;
    const head = [...text],
      tail = kept ? head.splice(-kept) : [],
      short = () => `${head.join("")}…${tail.join("")}`;
    while (this.measure(short(), font) > width && (head.pop() ?? tail.shift()));
    return short();
  }

  text(text, { x, y }, font, color) {
    this.measure("", font);
    this.ctx.fillStyle = this.color(color);
    this.ctx.fillText(text, x, y + 4);
  }

  // Draws text in a filled pill, and returns its box.
  tag(text, point, fill, color = "--card") {
    const box = { ...point, width: Math.max(16, this.measure(text, TAG_FONT) + 9), height: 16 };
    this.box(box, 8, { fill });
    this.text(text, point, TAG_FONT, color);
    return box;
  }

  // Draws each label next to its point, on the first side that is free and inside the area, or else not at all.
  // Labels with the same key belong to one broadcast, which is labeled once.
  labels(labels, obstacles, area) {
    const taken = [...obstacles],
      keys = new Set();
    for (const { key, text, x, y, color } of labels) {
      if (keys.has(key)) continue;
      const short = this.fit(text, SMALL_FONT, 130),
        width = this.measure(short, SMALL_FONT) + 8,
        aside = width / 2 + 8;
      const box = [{ y: y - 15 }, { y: y + 15 }, { x: x + aside }, { x: x - aside }]
        .map((center) => ({ x, y, ...center, width, height: 15 }))
        .find(
          (box) =>
            overlap(box, { ...area, width: area.width - 2 * width, height: area.height - 30 }) &&
            !taken.some((other) => overlap(box, other)),
        );
      if (!box) continue;
      taken.push(box);
      keys.add(key);
      this.box(box, 4, { fill: "--card", alpha: 0.88 });
      this.text(short, box, SMALL_FONT, color);
    }
  }
}
