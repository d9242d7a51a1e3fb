import { startGame } from './game';

void startGame();
