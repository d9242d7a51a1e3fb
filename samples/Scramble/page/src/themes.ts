/** A course's name and colours. `paints` has a colour for each material of the level. */
export type Theme = (typeof THEMES)[number];

/** One for each round, and the last for the podium. */
export const THEMES = [
  {
    name: 'Spin Cycle',
    tip: 'Jump the bars, and race to the finish!',
    air: { sky: '#2f8bff', horizon: '#c9f1ff', sea: '#ff74c3', cloud: '#ffffff' },
    paints: { floor: '#2fb9ff', safe: '#ffd98a', mover: '#ffc21f', hazard: '#ff3d71', wall: '#8f63ff', pad: '#1fd67a' },
  },
  {
    name: 'Tipping Point',
    tip: 'Seesaws tip, so stay near their middle!',
    air: { sky: '#8a63ff', horizon: '#ffd9b8', sea: '#17c3c0', cloud: '#fff0ee' },
    paints: { floor: '#ff6fa5', safe: '#ffd9b8', mover: '#ffb81f', hazard: '#e8336d', wall: '#ff7a45', pad: '#5fd92f' },
  },
  {
    name: 'Boulder Hill',
    tip: 'Dodge the boulders. Points count double!',
    air: { sky: '#1d1670', horizon: '#d877d6', sea: '#ff7a33', cloud: '#e3b8ff' },
    paints: { floor: '#6a5cff', safe: '#c9bcff', mover: '#16d3c5', hazard: '#ff3355', wall: '#ffb81f', pad: '#1fd67a' },
  },
  {
    name: 'Podium',
    tip: '',
    air: { sky: '#5a4bff', horizon: '#ffd0ec', sea: '#a66bff', cloud: '#ffffff' },
    paints: { floor: '#2fb9ff', safe: '#ffe9b8', mover: '#ffc21f', hazard: '#ff4d8d', wall: '#8f63ff', pad: '#1fd67a' },
  },
];

export const ROUNDS = THEMES.length - 1;
export const INK = '#2b1a5e';
export const GOLD = '#ffd23f';

export const COLOURS =
  '#ff4d8d #ffb020 #35d461 #3d7bff #a45cff #ff6a2b #12d1c4 #ff9ed6 #b6e62e #e8303f #f4f1ff #5b4bb5'.split(' ');

export const colourOf = (seat: number) => COLOURS[seat % COLOURS.length]!;
