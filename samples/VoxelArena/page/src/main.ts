import { debugHandle } from './debug';
import { startGame } from './game';

void startGame().then((game) => {
  if (game) window.egregore = debugHandle(game);
});
