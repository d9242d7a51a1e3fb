namespace Egregore.Content.Words;

/// <summary>Sentences of backstories: how somebody came to a class, what happened, traits and aims.</summary>
internal static class CharacterWords
{
    public static readonly Lexicon Lists = new(
        """
        warrior:
            {He} fought the {foe} three summers in a row, and in the fourth they sent a polite letter.
            {He} guarded merchants until {he} noticed who was being guarded from whom.
            {He} was too small for the guard of {town2}, and then, quite suddenly, too large.
            {He} took up the sword when the {foe} came to {town}, and never quite put it down.
            An old soldier taught {him} to fight in exchange for soup; {he} still thinks the soup was good.
            {He} served four years in the town guard of {town2}, and has strong views on gates.
            {He} won {his} first shield in a wrestling match and {his} first scar in the second.
            At sixteen {he} stood on the wall of {town2} with a pitchfork; the pitchfork is long gone.
        ranger:
            {He} knows which berries are poisonous, and how {he} found out is a long story.
            The {foe} once hired {him} to find a way out of {land}, and paid in advance.
            {He} sleeps lightly, walks quietly, and snores like a bear.
            {He} learned the bow from an aunt who never missed and never boasted.
            {He} can follow a track over bare stone, and can tell you what the animal was worried about.
            {He} has lived outdoors so long that ceilings make {him} duck.
            {He} earned {his} bread as a guide between {town2} and {place4}, and lost only one customer, on purpose.
            {He} carried letters through country where no road goes, and read only the interesting ones.
        mage:
            {He} can light a candle from across the room, and most of what stands around it.
            {He} failed the examination twice, since the examiners could no longer find the building.
            Magic runs in {his} family, and every second generation runs away from it.
            {He} set {his} teacher's curtains on fire without a candle, which settled the question of a career.
            {He} studied magic by night in {town2} and washed the school's dishes by day.
            {His} first spell was meant to dry the washing; {town2} still talks about the wind.
            {He} found a book of spells at {place4} and has been arguing with its author ever since.
            A travelling wizard took {him} on as a pupil and left {him} with three spells and the bill.
        healer:
            {He} can tell a broken rib from a broken heart, and charges less for the rib.
            The {foe} kidnapped {him} to treat their leader, and afterwards walked {him} home.
            {He} keeps a list of people who got well, and reads it on bad days.
            {He} learned from the midwife of {town2}, who believed in clean hands and plain words.
            {He} carries {herb}, needle and thread, and asks about the pain before {he} asks about the money.
            During {disaster} {he} cared for half of {town2}, and slept on the floor beside the other half.
            {He} first set a broken wing, then a broken arm, and found that people complain more.
            {He} knows forty uses for {herb} and warns everybody about the forty-first.
        rogue:
            {He} once stole a horse, felt sorry, and stole it back.
            {He} can open any window in {town2}, and has closed a few as a courtesy.
            {He} learned the trade from an uncle who is still officially dead.
            {He} opened {his} first lock at seven, to get back a toy that the neighbours had taken.
            {He} used to steal {goods} in {town2}, and now and then {he} still checks whether {he} could.
            {He} worked for the {foe} for one summer and left with their plans, their map and their cook.
            {He} has been arrested in {town2} under four names, and was polite under all of them.
            {He} walks so quietly that friends have asked {him} to wear a bell.
        bard:
            {He} knows two hundred songs, and one that must not be sung indoors.
            {He} played at a wedding in {town2} that ended in a duel, and has had bookings ever since.
            {He} can make a room of strangers cry, and passes the hat while they look for handkerchiefs.
            {He} sings in taverns from {town2} to the coast, and is asked to come back to most of them.
            {He} won a lute in a bet and learned to play it to annoy the man who lost.
            {His} song about {disaster} is known everywhere; {he} has never been paid for it.
            {He} collects old stories, and improves the ones that need it.
            {He} once talked the {foe} out of a robbery by asking how it would sound as a ballad.
        smith:
            {He} made a sword for a prince and a gate for his creditors, both in the same week.
            {He} talks to the iron while {he} works, and swears that it is the better listener.
            {He} repairs what others throw away, and remembers who threw it.
            {He} learned to work {stuff} in {town2}, where the forge is never allowed to go out.
            {He} can tell a good blade by its sound and a bad one by its owner.
            {He} shod horses until {he} made a lock that nobody in {town2} could open, including {himself}.
            {His} hammer belonged to {his} grandmother, and so did {his} temper.
            {He} has mended half the ploughs of {town2}, and one crown, about which {he} may not speak.
        scholar:
            {He} carries more paper than food, and has regretted it on two mountains.
            {He} proved that {place4} cannot exist, and was then asked to go there and tell it so.
            {He} corrects gravestones, but only the dates.
            {He} read every book in {town2}, which took a week, and then went looking for more.
            {He} is writing a history of {disaster}, and keeps finding witnesses who disagree.
            {He} was asked to leave the school of {town2} for answering questions that nobody had set.
            {He} can read six dead languages, and order breakfast in none of them.
            {He} draws maps, and is personally offended by empty corners.
        turn:
            {He} found a map of {place2} in a loaf of bread, and the baker would not say a word.
            The roof of {his} house blew away one night, and {he} took it as advice.
            {He} was to be married in {town3}, but both of them ran away, in different directions.
            An old woman in {town3} told {him} that {he} would be gone for seven years. That was five years ago.
            {He} carried a stranger out of {place2}, and was handed a sealed box that {he} has never opened.
            When {omen}, sensible people stay at home. {He} went to look.
            Then came {disaster}, and there was little left to stay for.
            One morning {his} brother was gone, and the tracks led to {place2}.
            A stranger paid {him} to look into {place2}; the stranger never came back for the answer.
            {He} left after a quarrel over a goat, and the goat came along for the first mile.
            {He} lost everything to the {foe} one autumn, apart from a pair of boots and a plan.
            A debt in {town3} took {him} onto the road, and the road turned out to suit {him}.
            {He} dreamed of {place2} three nights in a row, and on the fourth {he} packed.
            After {disaster} {he} walked for two days and decided not to turn around.
            A letter called {him} to {town3}; it was for somebody else, but {he} had already sold the house.
            When {his} master died, {he} buried him near {place2} and took the road he had always talked about.
            A {beast} followed {him} home one night, and {he} has been looking for the reason.
            {He} promised a dying friend to see {place2}, and promises weigh more than luggage.
        brave:
            {He} is afraid of nothing but geese.
            {He} goes first through any door, and has the bumps to show it.
            When others run, {he} wants to know from what.
            {He} once stood alone against the {foe}, and says {he} simply had not heard the retreat.
        timid:
            {He} once hid from the {foe} so well that {he} had to be searched for.
            {He} sits with {his} back to the wall and knows where the windows are.
            {He} is afraid of a great many things, and does about half of them anyway.
            {He} counts the exits before {he} counts the guests.
        patient:
            {He} has been building the same small ship in the same bottle for nine years.
            {He} can wait a whole day for the right moment, and bring lunch.
            {He} lets people finish, which surprises them into telling the truth.
            Nobody has ever seen {him} run for anything but pleasure.
        hasty:
            {He} laughs before the joke is over, and jumps before the ditch is.
            {He} has usually left before the plan is finished.
            {He} opens letters, doors and old tombs without reading what is written on them.
            {He} apologises often and well, having had the practice.
        generous:
            {He} tips the ferryman twice, once for each bank.
            {His} purse is open, and therefore mostly empty.
            {He} gives away {his} coat every winter and borrows one every spring.
            Whoever eats beside {him} eats well.
        thrifty:
            {He} dries tea leaves and uses them again, and again.
            {He} still has the first coin {he} earned, and the string it was tied with.
            {He} never throws away a candle end, a nail or a favour.
            {He} knows the price of bread in nine towns and disapproves of eight.
        honest:
            {He} tells shopkeepers when the price is too low.
            {He} cannot lie, which has cost {him} two jobs and won {him} one good friend.
            {He} once walked back to {town3} to return a spoon.
            Ask {him} only if you want to know.
        sly:
            {He} always knows a shorter way, and what it will cost you.
            {He} seldom lies; {he} just lets you finish the thought.
            {He} loses at cards until the stakes are worth winning.
            {He} has two answers to every question and sells you the second.
        cheerful:
            {He} greets trees, dogs and tax collectors with the same warmth.
            {He} whistles in the rain, and it has started at least one fight.
            {He} finds something to laugh about at every funeral, usually the dead man's own jokes.
            {His} good mood has survived {disaster}, and will survive you.
        gloomy:
            Clouds seem to know {him} by name.
            {He} expects the worst, and is quietly pleased when it arrives on time.
            {He} has already chosen the words for {his} gravestone, and edits them in spring.
            {He} says that it will rain, and in the end it always does.
        curious:
            {He} reads other people's letters, and corrects the spelling.
            {He} has never passed a closed box without lifting the lid.
            {He} asks one question too many, and remembers all of the answers.
            {He} tastes things that {he} ought to label.
        stubborn:
            {He} is still waiting for an apology from the sea.
            {He} has been lost for three days rather than ask for directions.
            A mule once gave way to {him}, and people came to look.
            {He} changes {his} mind about once a year, and regrets it.
        kind:
            {He} lifts snails off the road, and apologises for the interruption.
            Stray dogs, lost children and talkative old men find {him} in any crowd.
            {He} carries an apple for other people's horses.
            {He} remembers names, birthdays and who takes no sugar.
        stern:
            {He} folds {his} clothes before a battle.
            {He} has smiled twice this year, and both times there was a reason.
            Children stop shouting when {he} walks by, and so do some adults.
            {He} expects much from others and more from {himself}.
        humble:
            {He} gives {his} name only when asked, and then the short one.
            {He} never mentions what {he} did at {place}; others do it for {him}.
            {He} still sits at the lower end of the table.
            {He} calls {his} best work a good start.
        proud:
            {He} walks through every door as if it had been widened for {him}.
            {He} has never asked for help, only for witnesses.
            {He} signs everything, even {his} boots.
            {He} will forgive an insult after the third apology.
        aim:
            Now {he} wants to see {place3} before somebody else does.
            {He} is saving for a small house in {town3}, with a very thick door.
            {He} is still looking for whoever was to blame for {disaster}.
            One day {he} will go home to {town} and tell them about it, slowly.
            {He} has sworn to rid {land} of the {foe2}, and has made a list.
            {He} only wants to find {his} sister, and everything else is on the way.
            {He} means to cross all of {land} once, and then to sit down for good.
            Whoever offers {him} work and a dry bed has a friend until spring.
            {He} owes {place3} a visit, and the {foe2} a lesson.
            People in {town3} say that {he} will be famous; {he} would settle for being paid.
            {He} still writes home every month, and leaves out the {foe2}.
            {He} has one question left for the people of {town3}, and has travelled far to ask it.
            If {he} ever finds the way back to {place3}, {he} will bring more rope.
            {He} travels to learn what it means when {omen}, since it has happened twice now.
            {He} has a key from {place3}, and is looking for the lock.
            {He} wants one story told about {him} that is true.
        """
    );
}
